# commit_is_unanimous does not hold under the flaw missing_vote_counts_as_yes: c1#1 was committed,
# but B did not vote yes.
# Shrunk from seed 0 of scenarios/two_phase_commit/lossy.yaml with
# config.flaw=missing_vote_counts_as_yes:
#   from 0 faults, 7 requests, 4 nodes, 269ms, 62 events
#   to   0 faults, 1 request, 2 nodes, 1 decision, 100ms, 5 events
# It fails on every seed.
#   sim replay scenarios/two_phase_commit/flaws/missing_vote_counts_as_yes.yaml --seed 0
about: >-
  Reproduces a known bug: the coordinator counts a missing vote as a yes. This violates the
  `commit_is_unanimous` property.
protocol: two_phase_commit
nodes: [A, B]
config: { flaw: missing_vote_counts_as_yes, vote_timeout: 100ms }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: transaction B }
schedule:
  - message: A -> B Prepare#1
    drop: true
run: { for: 110ms, seeds: 0..1 }
expect: { violated: [commit_is_unanimous] }
