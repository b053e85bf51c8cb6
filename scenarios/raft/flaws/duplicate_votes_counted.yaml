# one_leader_per_term does not hold under the flaw duplicate_votes_counted: B and D are both leader
# of term 1.
# Shrunk from seed 1 of scenarios/raft/duplicate_votes.yaml with
# config.flaw=duplicate_votes_counted:
#   from 0 faults, 1 request, 5 nodes, 339ms, 61 events
#   to   0 faults, 0 requests, 4 nodes, 5 decisions, 151ms, 20 events
# It fails on every seed.
#   sim replay scenarios/raft/flaws/duplicate_votes_counted.yaml --seed 0
about: >-
  Reproduces a known bug: a candidate counts a duplicated vote twice. This violates the
  `one_leader_per_term` property.
protocol: raft
nodes: [A, B, C, D]
config: { flaw: duplicate_votes_counted, election_timeout: 100ms }
network: { latency: 1ms }
schedule:
  - choice: A Election#1
    is: 200ms
  - choice: C Election#1
    is: 200ms
  - message: B -> A RequestVote#1
    delay: 100ms
    copy: 20ms
  - message: C -> B Vote#1
    delay: 40ms
    copy: 50ms
  - message: A -> D Vote#1
    delay: 40ms
    copy: 50ms
run: { for: 160ms, seeds: 0..1 }
expect: { violated: [one_leader_per_term] }
