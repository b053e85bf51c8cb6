# invalidation_is_final does not hold under the flaw version_from_cached_copy: B served version 1 of
# x after acknowledging that version 2 had replaced it.
# Shrunk from seed 0 of scenarios/cache/flaws/version_from_cached_copy.yaml:
#   from 0 faults, 4 requests, 3 nodes, 1 decision, 80.0ms, 38 events
#   to   0 faults, 4 requests, 3 nodes, 1 decision, 80.0ms, 37 events
# It fails on every seed.
#   sim replay scenarios/cache/flaws/version_from_cached_copy.yaml --seed 0
about: >-
  Reproduces a known bug: the coordinator derives the version of a write from its own copy, so two
  writes can get the same version. This violates the `invalidation_is_final` property.
protocol: cache
nodes: [database, A, B]
config: { flaw: version_from_cached_copy }
network: { latency: 4ms }
script:
  - { at: 0s, through: database, do: get x }
  - { at: 0s, through: A, do: put x 1 }
  - { at: 0s, through: B, do: get x }
  - { at: 0s, through: database, do: get x }
schedule:
  - message: database -> A Row#1
    delay: 20ms
run: { for: 81ms, seeds: 0..1 }
expect: { violated: [invalidation_is_final] }
