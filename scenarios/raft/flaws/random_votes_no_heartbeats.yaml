# one_leader_per_term does not hold under the flaw random_votes_no_heartbeats: A and B are both
# leader of term 1.
# Shrunk from seed 2 of scenarios/raft/leader_crashes.yaml with
# config.flaw=random_votes_no_heartbeats:
#   from 6 faults, 3 requests, 3 nodes, 159ms, 45 events
#   to   0 faults, 0 requests, 2 nodes, 2 decisions, 100ms, 4 events
# It fails on every seed.
#   sim replay scenarios/raft/flaws/random_votes_no_heartbeats.yaml --seed 0
about: >-
  Reproduces a known bug: votes are random and leaders send no messages. This violates the
  `one_leader_per_term` property.
protocol: raft
nodes: [A, B]
config: { flaw: random_votes_no_heartbeats, election_timeout: 100ms }
network: { latency: 1ms }
schedule:
  - choice: A#1
    is: 1
  - choice: B#1
    is: 1
run: { for: 110ms, seeds: 0..1 }
expect: { violated: [one_leader_per_term] }
