# one_vote_per_term does not hold under the flaw vote_not_durable: B voted for B and for A in term
# 1.
# Shrunk from seed 0 of scenarios/raft/lost_vote.yaml with config.flaw=vote_not_durable:
#   from 194 faults, 2 requests, 3 nodes, 479ms, 50 events
#   to   1 fault, 0 requests, 2 nodes, 2 decisions, 270ms, 8 events
# It fails on every seed.
#   sim replay scenarios/raft/flaws/vote_not_durable.yaml --seed 0
about: >-
  Reproduces a known bug: votes are not written to disk, so a node that restarts may vote twice in
  one term. This violates the `one_vote_per_term` property.
protocol: raft
nodes: [A, B]
config: { flaw: vote_not_durable, election_timeout: 100ms }
network: { latency: 50ms }
faults:
  - crash: B
    at: 250ms
    until: 260ms
schedule:
  - choice: A Election#1
    is: 220ms
  - choice: B Election#1
    is: 200ms
run: { for: 280ms, seeds: 0..1 }
expect: { violated: [one_vote_per_term] }
