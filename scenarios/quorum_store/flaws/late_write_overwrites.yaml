# versions_never_regress does not hold under the flaw late_write_overwrites: B replaced version 1/B
# of y with the older version 1/A.
# Shrunk from seed 0 of scenarios/quorum_store/lossy.yaml with config.flaw=late_write_overwrites:
#   from 0 faults, 4 requests, 5 nodes, 58.7ms, 46 events
#   to   0 faults, 2 requests, 2 nodes, 14.0ms, 15 events
# It fails on every seed.
#   sim replay scenarios/quorum_store/flaws/late_write_overwrites.yaml --seed 0
about: >-
  Reproduces a known bug: a replica overwrites a newer version with an older one that arrives later.
  This violates the `versions_never_regress` property.
protocol: quorum_store
nodes: [A, B]
config: { flaw: late_write_overwrites }
network: { latency: 4ms }
disk: { fsync: 1ms }
script:
  - { at: 0s, through: A, do: put y 1 }
  - { at: 0s, through: B, do: put y 1 }
run: { for: 15ms, seeds: 0..1 }
expect: { violated: [versions_never_regress] }
