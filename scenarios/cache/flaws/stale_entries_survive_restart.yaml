# invalidation_is_final does not hold under the flaw stale_entries_survive_restart: A served version
# 0 of x after acknowledging that version 1 had replaced it.
# Shrunk from seed 0 of scenarios/cache/flaws/stale_entries_survive_restart.yaml:
#   from 1 fault, 3 requests, 3 nodes, 28.0ms, 24 events
#   to   1 fault, 3 requests, 3 nodes, 8.00ms, 23 events
# It fails on every seed.
#   sim replay scenarios/cache/flaws/stale_entries_survive_restart.yaml --seed 0
about: >-
  Reproduces a known bug: a restarted cache node serves its old entries, although it missed
  invalidations while it was down. This violates the `invalidation_is_final` property.
protocol: cache
nodes: [database, A, B]
config: { flaw: stale_entries_survive_restart }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: get x }
  - { at: 2ms, through: B, do: put x 1 }
  - { at: 7ms, through: B, do: get x }
faults:
  - crash: A
    at: 6ms
    until: 7ms
run: { for: 8100us, seeds: 0..1 }
expect: { violated: [invalidation_is_final] }
