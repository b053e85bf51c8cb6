# lookup_returns_stored_value does not hold under the flaw returns_wrong_key: c1#2 looked up
# document 2 and received document 1.
# Shrunk from seed 1 of scenarios/kademlia/half_of_nodes_die.yaml with
# config.flaw=returns_wrong_key:
#   from 3 faults, 944 requests, 12 nodes, 20.0s, 10,588 events
#   to   0 faults, 2 requests, 1 node, 7ns, 8 events
# It fails on every seed.
#   sim replay scenarios/kademlia/flaws/returns_wrong_key.yaml --seed 0
about: >-
  Reproduces a known bug: a node returns the document with the nearest key instead of the requested
  one. This violates the `lookup_returns_stored_value` property.
protocol: kademlia
nodes: [A]
config: { flaw: returns_wrong_key }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: store 1 }
  - { at: 0s, through: A, do: find 2 }
run: { for: 7ns, seeds: 0..1 }
expect: { violated: [lookup_returns_stored_value] }
