# versions_never_regress does not hold under the flaw version_by_clock: B replaced version
# 402000000/A of y with the older version 3000000/B.
# Shrunk from seed 0 of scenarios/quorum_store/clock_skew.yaml with config.flaw=version_by_clock:
#   from 0 faults, 22 requests, 3 nodes, 1.46s, 302 events
#   to   0 faults, 2 requests, 2 nodes, 3.00ms, 11 events
# It fails on every seed.
#   sim replay scenarios/quorum_store/flaws/version_by_clock.yaml --seed 0
about: >-
  Reproduces a known bug: versions are wall-clock timestamps, so a write from a node with a fast
  clock overrides later writes. This violates the `versions_never_regress` property.
protocol: quorum_store
nodes:
  - name: A
    clock: { skew: +400ms }
  - B
config: { flaw: version_by_clock }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: delete y }
  - { at: 1ms, through: B, do: delete y }
run: { for: 3100us, seeds: 0..1 }
expect: { violated: [versions_never_regress] }
