# places_by_weight does not hold under the flaw rounds_places_down: node small has 0 virtual nodes
# on the ring, but should have 1.
# Shrunk from seed 0 of scenarios/dynamo/weights.yaml with config.flaw=rounds_places_down:
#   from 0 faults, 0 requests, 4 nodes, 1.00ms, 5 events
#   to   0 faults, 0 requests, 1 node, 0ns, 1 event
# It fails on every seed.
#   sim replay scenarios/dynamo/flaws/rounds_places_down.yaml --seed 0
about: >-
  Reproduces a known bug: the virtual node count of a low-weight node is rounded down to zero, so
  the node owns no keys. This violates the `places_by_weight` property.
protocol: dynamo
nodes:
  - name: small
    config: { weight: 0.005 }
config: { flaw: rounds_places_down }
network: { latency: 1ms }
run: { for: 1ns, seeds: 0..1 }
expect: { violated: [places_by_weight] }
