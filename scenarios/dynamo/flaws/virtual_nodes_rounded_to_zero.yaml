# virtual_nodes_match_weight does not hold under the flaw virtual_nodes_rounded_to_zero: node small
# has 0 virtual nodes on the ring, but should have 1.
# Shrunk from seed 0 of scenarios/dynamo/weights.yaml with
# config.flaw=virtual_nodes_rounded_to_zero:
#   from 0 faults, 0 requests, 4 nodes, 1.00ms, 5 events
#   to   0 faults, 0 requests, 1 node, 0ns, 1 event
# It fails on every seed.
#   sim replay scenarios/dynamo/flaws/virtual_nodes_rounded_to_zero.yaml --seed 0
about: >-
  Reproduces a known bug: the virtual node count of a low-weight node is rounded down to zero, so
  the node owns no keys. This violates the `virtual_nodes_match_weight` property.
protocol: dynamo
nodes:
  - name: small
    config: { weight: 0.005 }
config: { flaw: virtual_nodes_rounded_to_zero }
network: { latency: 1ms }
run: { for: 1ns, seeds: 0..1 }
expect: { violated: [virtual_nodes_match_weight] }
