# closest_are_asked does not hold under the flaw stops_without_progress: C ended its lookup of 2cd7…
# without waiting for B.
# Shrunk from seed 0 of scenarios/kademlia/dies.yaml with config.flaw=stops_without_progress:
#   from 3 faults, 0 requests, 12 nodes, 5.47ms, 32 events
#   to   0 faults, 0 requests, 3 nodes, 2.00ms, 12 events
# It fails on every seed.
#   sim replay scenarios/kademlia/flaws/stops_without_progress.yaml --seed 0
about: >-
  Reproduces a known bug: a lookup stops at the first reply that contains no closer node. This
  violates the `closest_are_asked` property.
protocol: kademlia
nodes: [A, B, C]
config: { flaw: stops_without_progress }
network: { latency: 1ms }
run: { for: 2100us, seeds: 0..1 }
expect: { violated: [closest_are_asked] }
