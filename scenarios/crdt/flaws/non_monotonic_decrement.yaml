# counter_matches_updates does not hold under the flaw non_monotonic_decrement: B has a count of 0,
# but the updates that it has received sum to -1.
# Shrunk from seed 0 of scenarios/crdt/lossy.yaml with config.flaw=non_monotonic_decrement:
#   from 0 faults, 1 request, 4 nodes, 104ms, 17 events
#   to   0 faults, 1 request, 2 nodes, 70.0ms, 8 events
# It fails on every seed.
#   sim replay scenarios/crdt/flaws/non_monotonic_decrement.yaml --seed 0
about: >-
  Reproduces a known bug: a decrement lowers the replica's own count, so other replicas keep the
  higher count when they merge. This violates the `counter_matches_updates` property.
protocol: crdt
nodes: [A, B]
config: { flaw: non_monotonic_decrement, anti_entropy: 50ms }
network: { latency: 20ms }
script:
  - { at: 10ms, through: A, do: decrement 1 }
run: { for: 71ms, seeds: 0..1 }
expect: { violated: [counter_matches_updates] }
