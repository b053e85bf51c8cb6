# counter_matches_updates does not hold under the flaw merge_loses_decrements: B has a count of 0,
# but the updates that it has received sum to -1.
# Shrunk from seed 0 of scenarios/crdt/lossy.yaml with config.flaw=merge_loses_decrements:
#   from 0 faults, 1 request, 4 nodes, 104ms, 17 events
#   to   0 faults, 1 request, 2 nodes, 70.0ms, 8 events
# It fails on every seed.
#   sim replay scenarios/crdt/flaws/merge_loses_decrements.yaml --seed 0
about: >-
  Reproduces a known bug: merging two counters keeps the higher net value for each replica, so
  decrements do not propagate. This violates the `counter_matches_updates` property.
protocol: crdt
nodes: [A, B]
config: { flaw: merge_loses_decrements, anti_entropy: 50ms }
network: { latency: 20ms }
script:
  - { at: 10ms, through: A, do: decrement 1 }
run: { for: 71ms, seeds: 0..1 }
expect: { violated: [counter_matches_updates] }
