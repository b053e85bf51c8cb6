# lookup_queries_k_closest does not hold under the flaw distance_not_xor: D ended its lookup of
# 8c05… without waiting for B.
# Shrunk from seed 0 of scenarios/kademlia/half_of_nodes_die.yaml with config.flaw=distance_not_xor:
#   from 3 faults, 0 requests, 12 nodes, 19.3ms, 103 events
#   to   0 faults, 0 requests, 4 nodes, 2.00ms, 16 events
# It fails on every seed.
#   sim replay scenarios/kademlia/flaws/distance_not_xor.yaml --seed 0
about: >-
  Reproduces a known bug: distance is computed as the difference of two identifiers instead of their
  XOR. This violates the `lookup_queries_k_closest` property.
protocol: kademlia
nodes: [A, B, C, D]
config: { flaw: distance_not_xor, k: 1 }
network: { latency: 1ms }
run: { for: 2100us, seeds: 0..1 }
expect: { violated: [lookup_queries_k_closest] }
