# replicas_converge does not hold under the flaw versions_without_node_id: not satisfied within 2s
# of the last fault: the values agree on only 1 of 2 nodes, and differ on A.
# Shrunk from seed 0 of scenarios/gossip/pull_ten_nodes.yaml with
# config.flaw=versions_without_node_id:
#   from 1 fault, 467 requests, 10 nodes, 4.00s, 3,458 events
#   to   0 faults, 2 requests, 2 nodes, 2.00s, 86 events
# It fails on every seed.
#   sim replay scenarios/gossip/flaws/versions_without_node_id.yaml --seed 0
about: >-
  Reproduces a known bug: versions have no node ID to break ties, so replicas may never converge
  after concurrent writes. This violates the `replicas_converge` property.
protocol: gossip
nodes: [A, B]
config: { flaw: versions_without_node_id }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: put y 1 }
  - { at: 0s, through: B, do: put y 1 }
run: { for: 2s, seeds: 0..1 }
expect: { eventually: { replicas_converge: 2s }, violated: [replicas_converge] }
