# replicas_converge does not hold under the flaw always_same_peer: not satisfied within 2s of the
# last fault: the values agree on only 2 of 3 nodes, and differ on C.
# Shrunk from seed 0 of scenarios/gossip/pull_ten_nodes.yaml with config.flaw=always_same_peer:
#   from 1 fault, 467 requests, 10 nodes, 4.00s, 2,342 events
#   to   0 faults, 1 request, 3 nodes, 2.00s, 108 events
# It fails on every seed.
#   sim replay scenarios/gossip/flaws/always_same_peer.yaml --seed 0
about: >-
  Reproduces a known bug: a node gossips with the same peer in every round, so updates never leave
  that pair. This violates the `replicas_converge` property.
protocol: gossip
nodes: [A, B, C]
config: { flaw: always_same_peer }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: put x 1 }
run: { for: 2100ms, seeds: 0..1 }
expect: { eventually: { replicas_converge: 2s }, violated: [replicas_converge] }
