# handoff_before_retiring does not hold under the flaw hands_off_to_retiring_node: A retired before
# any remaining node had received all of its writes: [1/A 1/B].
# Shrunk from seed 4 of scenarios/causal_memory/two_nodes_retire.yaml with
# config.flaw=hands_off_to_retiring_node:
#   from 2 faults, 3 requests, 3 nodes, 2.20s, 79 events
#   to   0 faults, 2 requests, 2 nodes, 201ms, 22 events
# It fails on every seed.
#   sim replay scenarios/causal_memory/flaws/hands_off_to_retiring_node.yaml --seed 0
about: >-
  Reproduces a known bug: two nodes retire at the same time, each relying on the other to keep its
  writes. This violates the `handoff_before_retiring` property.
protocol: causal_memory
nodes: [A, B]
config: { flaw: hands_off_to_retiring_node }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: retire }
  - { at: 0s, through: B, do: retire }
run: { for: 210ms, seeds: 0..1 }
expect: { violated: [handoff_before_retiring] }
