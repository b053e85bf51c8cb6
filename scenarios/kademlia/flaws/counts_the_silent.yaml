# closest_are_asked does not hold under the flaw counts_the_silent: B ended its lookup of cf61…
# without waiting for C.
# Shrunk from seed 0 of scenarios/kademlia/dies.yaml with config.flaw=counts_the_silent:
#   from 3 faults, 157 requests, 12 nodes, 4.23s, 3,220 events
#   to   1 fault, 0 requests, 3 nodes, 2.20s, 41 events
# It fails on every seed.
#   sim replay scenarios/kademlia/flaws/counts_the_silent.yaml --seed 0
about: >-
  Reproduces a known bug: a lookup counts unresponsive nodes among the k closest nodes. This
  violates the `closest_are_asked` property.
protocol: kademlia
nodes: [A, B, C]
config: { flaw: counts_the_silent, k: 1, refresh: 1s }
network: { latency: 1ms }
faults:
  - crash: A
    at: 2s
run: { for: 2300ms, seeds: 0..1 }
expect: { violated: [closest_are_asked] }
