# lookup_queries_k_closest does not hold under the flaw lookup_stops_early: C ended its lookup of
# 2cd7… without waiting for B.
# Shrunk from seed 0 of scenarios/kademlia/half_of_nodes_die.yaml with
# config.flaw=lookup_stops_early:
#   from 3 faults, 0 requests, 12 nodes, 5.47ms, 32 events
#   to   0 faults, 0 requests, 3 nodes, 2.00ms, 12 events
# It fails on every seed.
#   sim replay scenarios/kademlia/flaws/lookup_stops_early.yaml --seed 0
about: >-
  Reproduces a known bug: a lookup stops at the first reply that contains no closer node. This
  violates the `lookup_queries_k_closest` property.
protocol: kademlia
nodes: [A, B, C]
config: { flaw: lookup_stops_early }
network: { latency: 1ms }
run: { for: 2100us, seeds: 0..1 }
expect: { violated: [lookup_queries_k_closest] }
