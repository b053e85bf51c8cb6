# stored_at_closest does not hold under the flaw stores_on_first_responders: B stored document 1 on
# the set of nodes {}, but the closest nodes were {A}.
# Shrunk from seed 1 of scenarios/kademlia/half_of_nodes_die.yaml with
# config.flaw=stores_on_first_responders:
#   from 3 faults, 12 requests, 12 nodes, 1.23s, 719 events
#   to   0 faults, 1 request, 2 nodes, 4.00ms, 12 events
# It fails on every seed.
#   sim replay scenarios/kademlia/flaws/stores_on_first_responders.yaml --seed 0
about: >-
  Reproduces a known bug: a document is stored on the first nodes that answered instead of the
  closest ones. This violates the `stored_at_closest` property.
protocol: kademlia
nodes: [A, B]
config: { flaw: stores_on_first_responders, k: 1 }
network: { latency: 1ms }
script:
  - { at: 2ms, through: B, do: store 1 }
run: { for: 4100us, seeds: 0..1 }
expect: { violated: [stored_at_closest] }
