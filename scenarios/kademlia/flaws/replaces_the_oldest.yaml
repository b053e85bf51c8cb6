# live_are_kept does not hold under the flaw replaces_the_oldest: A evicted B, which had answered
# every request.
# Shrunk from seed 0 of scenarios/kademlia/dies.yaml with config.flaw=replaces_the_oldest:
#   from 3 faults, 0 requests, 12 nodes, 8.34ms, 38 events
#   to   0 faults, 0 requests, 4 nodes, 1.00ms, 12 events
# It fails on every seed.
#   sim replay scenarios/kademlia/flaws/replaces_the_oldest.yaml --seed 0
about: >-
  Reproduces a known bug: a newly seen node evicts the oldest contact in its bucket, even if that
  contact is alive. This violates the `live_are_kept` property.
protocol: kademlia
nodes: [A, B, C, D]
config: { flaw: replaces_the_oldest, k: 1 }
network: { latency: 1ms }
run: { for: 1100us, seeds: 0..1 }
expect: { violated: [live_are_kept] }
