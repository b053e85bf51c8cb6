# vector_order does not hold under the flaw merge_truncates_vector: event A#1 has the vector clock
# [1], but its causal history implies [1, 1].
# Shrunk from seed 0 of scenarios/clocks/nodes_join.yaml with config.flaw=merge_truncates_vector:
#   from 3 faults, 5 requests, 5 nodes, 49.0ms, 22 events
#   to   0 faults, 1 request, 2 nodes, 1.00ms, 6 events
# It fails on every seed.
#   sim replay scenarios/clocks/flaws/merge_truncates_vector.yaml --seed 0
about: >-
  Reproduces a known bug: merging two vector clocks truncates the longer one, which drops the
  entries of nodes that joined later. This violates the `vector_order` property.
protocol: clocks
nodes: [A, B]
config: { flaw: merge_truncates_vector }
network: { latency: 1ms }
script:
  - { at: 0s, through: B, do: send A }
run: { for: 1100us, seeds: 0..1 }
expect: { violated: [vector_order] }
