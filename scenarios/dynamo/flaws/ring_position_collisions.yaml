# virtual_nodes_match_weight does not hold under the flaw ring_position_collisions: node server1 has
# 149 virtual nodes on the ring, but should have 150.
# Shrunk from seed 1 of scenarios/dynamo/weights.yaml with config.flaw=ring_position_collisions:
#   from 0 faults, 0 requests, 4 nodes, 1.00ms, 5 events
#   to   0 faults, 0 requests, 1 node, 0ns, 1 event
# It fails on every seed.
#   sim replay scenarios/dynamo/flaws/ring_position_collisions.yaml --seed 0
about: >-
  Reproduces a known bug: ring positions have only 16 bits, and a node that hashes to an occupied
  position displaces its owner. This violates the `virtual_nodes_match_weight` property.
protocol: dynamo
nodes: [server1]
config: { flaw: ring_position_collisions }
network: { latency: 1ms }
run: { for: 1ns, seeds: 0..1 }
expect: { violated: [virtual_nodes_match_weight] }
