# stable_leader does not hold under the flaw awaits_every_follower: not satisfied within 2s of the
# last fault: there is no leader among the running nodes [node1, node2].
# Shrunk from seed 4 of scenarios/raft/leader_dies.yaml with config.flaw=awaits_every_follower:
#   from 2 faults, 156 requests, 5 nodes, 9.00s, 2,851 events
#   to   0 faults, 0 requests, 2 nodes, 1 decision, 2.10s, 118 events
# It fails on every seed.
#   sim replay scenarios/raft/flaws/awaits_every_follower.yaml --seed 0
about: >-
  Reproduces a known bug: a leader waits for all followers to reply before the next heartbeat, so
  one dead follower stops the heartbeats. This violates the `stable_leader` property.
protocol: raft
nodes: [node1, node2]
config: { flaw: awaits_every_follower, election_timeout: 100ms }
network: { latency: 1ms }
schedule:
  - choice: node2 Election#9
    is: 200ms
run: { for: 2100ms, seeds: 0..1 }
expect: { eventually: { stable_leader: 2s }, violated: [stable_leader] }
