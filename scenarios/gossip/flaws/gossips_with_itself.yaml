# no_self_gossip does not hold under the flaw gossips_with_itself: A gossiped with itself.
# Shrunk from seed 0 of scenarios/gossip/pull_ten_nodes.yaml with config.flaw=gossips_with_itself:
#   from 1 fault, 24 requests, 10 nodes, 100ms, 83 events
#   to   0 faults, 0 requests, 1 node, 100ms, 2 events
# It fails on every seed.
#   sim replay scenarios/gossip/flaws/gossips_with_itself.yaml --seed 0
about: >-
  Reproduces a known bug: a node can pick itself as its gossip peer, which wastes the round. This
  violates the `no_self_gossip` property.
protocol: gossip
nodes: [A]
config: { flaw: gossips_with_itself }
network: { latency: 1ms }
run: { for: 110ms, seeds: 0..1 }
expect: { violated: [no_self_gossip] }
