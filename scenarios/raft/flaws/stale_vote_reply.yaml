# one_leader_per_term does not hold under the flaw stale_vote_reply: C and B are both leader of term
# 2.
# Shrunk from seed 35 of scenarios/raft/slow_votes.yaml with config.flaw=stale_vote_reply:
#   from 0 faults, 4 requests, 3 nodes, 2.73s, 307 events
#   to   0 faults, 0 requests, 3 nodes, 5 decisions, 311ms, 23 events
# It fails on every seed.
#   sim replay scenarios/raft/flaws/stale_vote_reply.yaml --seed 0
about: >-
  Reproduces a known bug: a candidate counts votes from earlier terms. This violates the
  `one_leader_per_term` property.
protocol: raft
nodes: [A, B, C]
config: { flaw: stale_vote_reply, election_timeout: 150ms }
network: { latency: 1ms }
schedule:
  - choice: A Election#1
    is: 200ms
  - choice: A Election#2
    is: 200ms
  - message: A -> B Vote#1
    delay: 160ms
  - message: B -> A RequestVote#2
    delay: 200ms
  - message: C -> B AppendEntries#1
    delay: 100ms
run: { for: 320ms, seeds: 0..1 }
expect: { violated: [one_leader_per_term] }
