# closest_are_asked does not hold under the flaw subtracts_ids: D ended its lookup of 8c05… without
# waiting for B.
# Shrunk from seed 0 of scenarios/kademlia/dies.yaml with config.flaw=subtracts_ids:
#   from 3 faults, 0 requests, 12 nodes, 19.3ms, 103 events
#   to   0 faults, 0 requests, 4 nodes, 2.00ms, 16 events
# It fails on every seed.
#   sim replay scenarios/kademlia/flaws/subtracts_ids.yaml --seed 0
about: >-
  Reproduces a known bug: distance is computed as the difference of two identifiers instead of their
  XOR. This violates the `closest_are_asked` property.
protocol: kademlia
nodes: [A, B, C, D]
config: { flaw: subtracts_ids, k: 1 }
network: { latency: 1ms }
run: { for: 2100us, seeds: 0..1 }
expect: { violated: [closest_are_asked] }
