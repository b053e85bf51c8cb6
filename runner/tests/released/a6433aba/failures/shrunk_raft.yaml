# one_vote_per_term does not hold under the flaw vote_not_durable: A voted for A and for B in term
# 1.
# Shrunk from seed 0 of raft/lost_vote with config.flaw=vote_not_durable:
#   from 194 faults, 4 requests, 3 nodes, 479ms, 54 events
#   to   1 fault, 0 requests, 2 nodes, 1 decision, 220ms, 8 events
# It fails on every seed.
#   sim replay shrunk_raft.yaml --seed 0
about: >-
  Reproduces a known bug: votes are not written to disk, so a node that restarts may vote twice in
  one term. This violates the `one_vote_per_term` property.
protocol: raft
nodes: [A, B]
config: { flaw: vote_not_durable, election_timeout: 100ms }
network: { latency: 60ms }
faults:
  - crash: A
    at: 200ms
    until: 220ms
schedule:
  - choice: B Election#1
    is: 160ms
run: { for: 2300ms, seeds: 0..1 }
expect: { always: [one_vote_per_term] }
regression:
  variations: 200
  vary: [schedule, longer_gaps, shorter_gaps]
  longest: { crash: 14ms }
  unpinned: [network.latency=1ms..60ms, config.election_timeout=150ms..300ms]
