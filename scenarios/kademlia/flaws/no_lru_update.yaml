# buckets_in_lru_order does not hold under the flaw no_lru_update: A has a bucket that is overfull,
# out of order or contains the node itself: B seen at 2.000ms, D seen at 1.000ms.
# Shrunk from seed 1 of scenarios/kademlia/half_of_nodes_die.yaml with config.flaw=no_lru_update:
#   from 3 faults, 0 requests, 12 nodes, 15.7ms, 64 events
#   to   0 faults, 0 requests, 4 nodes, 2.00ms, 13 events
# It fails on every seed.
#   sim replay scenarios/kademlia/flaws/no_lru_update.yaml --seed 0
about: >-
  Reproduces a known bug: a contact that is seen again does not move to the end of its bucket. This
  violates the `buckets_in_lru_order` property.
protocol: kademlia
nodes: [A, B, C, D]
config: { flaw: no_lru_update }
network: { latency: 1ms }
run: { for: 2100us, seeds: 0..1 }
expect: { violated: [buckets_in_lru_order] }
