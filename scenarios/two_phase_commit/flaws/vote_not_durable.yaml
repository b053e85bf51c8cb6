# votes_are_durable does not hold under the flaw vote_not_durable: B voted yes on c1#1, but lost
# that vote in a crash.
# Shrunk (stopped early) from seed 0 of scenarios/two_phase_commit/crash_after_send.yaml with
# config.flaw=vote_not_durable:
#   from 2 faults, 14 requests, 4 nodes, 572ms, 229 events
#   to   1 fault, 1 request, 2 nodes, 46.0ms, 7 events
# It fails on every seed.
#   sim replay scenarios/two_phase_commit/flaws/vote_not_durable.yaml --seed 2
about: >-
  Reproduces a known bug: a participant votes yes before the vote is on disk. This violates the
  `votes_are_durable` property.
protocol: two_phase_commit
nodes: [A, B]
config: { flaw: vote_not_durable }
network: { latency: 40ms }
script:
  - { at: 0s, through: A, do: transaction B }
faults:
  - crash: B
    at: 45ms
    until: 46ms
run: { for: 47ms, seeds: 2..3 }
expect: { violated: [votes_are_durable] }
