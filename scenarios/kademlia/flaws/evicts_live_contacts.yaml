# live_contacts_not_evicted does not hold under the flaw evicts_live_contacts: A evicted B, which
# had answered every request.
# Shrunk from seed 0 of scenarios/kademlia/half_of_nodes_die.yaml with
# config.flaw=evicts_live_contacts:
#   from 3 faults, 0 requests, 12 nodes, 8.34ms, 38 events
#   to   0 faults, 0 requests, 4 nodes, 1.00ms, 12 events
# It fails on every seed.
#   sim replay scenarios/kademlia/flaws/evicts_live_contacts.yaml --seed 0
about: >-
  Reproduces a known bug: a newly seen node evicts the oldest contact in its bucket, even if that
  contact is alive. This violates the `live_contacts_not_evicted` property.
protocol: kademlia
nodes: [A, B, C, D]
config: { flaw: evicts_live_contacts, k: 1 }
network: { latency: 1ms }
run: { for: 1100us, seeds: 0..1 }
expect: { violated: [live_contacts_not_evicted] }
