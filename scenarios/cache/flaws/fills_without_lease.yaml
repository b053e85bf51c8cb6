# invalidation_is_final does not hold under the flaw fills_without_lease: C served version 0 of x
# after acknowledging that version 1 had replaced it.
# Shrunk from seed 0 of scenarios/cache/flaws/fills_without_lease.yaml:
#   from 0 faults, 3 requests, 4 nodes, 1 decision, 81.0ms, 29 events
#   to   0 faults, 3 requests, 4 nodes, 1 decision, 61.0ms, 29 events
# It fails on every seed.
#   sim replay scenarios/cache/flaws/fills_without_lease.yaml --seed 0
about: >-
  Reproduces a known bug: cache fills are accepted without a lease, so a delayed fill can restore an
  overwritten value. This violates the `invalidation_is_final` property.
protocol: cache
nodes: [database, A, B, C]
config: { flaw: fills_without_lease }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: get x }
  - { at: 0s, through: A, do: put x 1 }
  - { at: 60ms, through: A, do: get x }
schedule:
  - message: A -> C Fill#1
    delay: 50ms
run: { for: 62ms, seeds: 0..1 }
expect: { violated: [invalidation_is_final] }
