# versions_never_regress does not hold under the flaw no_tombstone: B replaced version 1/B of y with
# the older version 1/A.
# Shrunk from seed 0 of scenarios/quorum_store/lossy.yaml with config.flaw=no_tombstone:
#   from 0 faults, 29 requests, 5 nodes, 531ms, 547 events
#   to   0 faults, 2 requests, 2 nodes, 14.0ms, 16 events
# It fails on every seed.
#   sim replay scenarios/quorum_store/flaws/no_tombstone.yaml --seed 0
about: >-
  Reproduces a known bug: a replica forgets a deleted key, and a delayed message brings its value
  back. This violates the `versions_never_regress` property.
protocol: quorum_store
nodes: [A, B]
config: { flaw: no_tombstone }
network: { latency: 4ms }
disk: { fsync: 1ms }
script:
  - { at: 0s, through: B, do: delete y }
  - { at: 0s, through: A, do: delete y }
run: { for: 15ms, seeds: 0..1 }
expect: { violated: [versions_never_regress] }
