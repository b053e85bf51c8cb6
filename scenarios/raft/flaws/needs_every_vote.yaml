# stable_leader does not hold under the flaw needs_every_vote: not satisfied within 2s of the last
# fault: there is no leader among the running nodes [node1, node3].
# Shrunk from seed 0 of scenarios/raft/leader_dies.yaml with config.flaw=needs_every_vote:
#   from 2 faults, 50 requests, 5 nodes, 9.00s, 2,139 events
#   to   1 fault, 0 requests, 3 nodes, 3.20s, 70 events
# It fails on every seed.
#   sim replay scenarios/raft/flaws/needs_every_vote.yaml --seed 0
about: >-
  Reproduces a known bug: a candidate needs every vote, so no leader can be elected while any node
  is down. This violates the `stable_leader` property.
protocol: raft
nodes: [node1, node2, node3]
config: { flaw: needs_every_vote, election_timeout: 150ms..300ms }
network: { latency: 1ms }
faults:
  - crash: leader
    at: 0s
run: { for: 3200ms, seeds: 0..1 }
expect: { eventually: { stable_leader: 2s }, violated: [stable_leader] }
