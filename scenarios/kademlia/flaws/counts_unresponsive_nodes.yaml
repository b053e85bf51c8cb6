# lookup_queries_k_closest does not hold under the flaw counts_unresponsive_nodes: B ended its
# lookup of cf61… without waiting for C.
# Shrunk from seed 0 of scenarios/kademlia/half_of_nodes_die.yaml with
# config.flaw=counts_unresponsive_nodes:
#   from 3 faults, 157 requests, 12 nodes, 4.23s, 3,220 events
#   to   1 fault, 0 requests, 3 nodes, 2.20s, 41 events
# It fails on every seed.
#   sim replay scenarios/kademlia/flaws/counts_unresponsive_nodes.yaml --seed 0
about: >-
  Reproduces a known bug: a lookup counts unresponsive nodes among the k closest nodes. This
  violates the `lookup_queries_k_closest` property.
protocol: kademlia
nodes: [A, B, C]
config: { flaw: counts_unresponsive_nodes, k: 1, refresh: 1s }
network: { latency: 1ms }
faults:
  - crash: A
    at: 2s
run: { for: 2300ms, seeds: 0..1 }
expect: { violated: [lookup_queries_k_closest] }
