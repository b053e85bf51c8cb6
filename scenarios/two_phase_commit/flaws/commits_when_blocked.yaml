# no_unilateral_decision does not hold under the flaw commits_when_blocked: B voted yes on c1#1, and
# then committed it without a decision from the coordinator.
# Shrunk from seed 0 of scenarios/two_phase_commit/coordinator_restarts.yaml with
# config.flaw=commits_when_blocked:
#   from 1 fault, 2 requests, 3 nodes, 2.21s, 29 events
#   to   1 fault, 1 request, 3 nodes, 205ms, 11 events
# It fails on every seed.
#   sim replay scenarios/two_phase_commit/flaws/commits_when_blocked.yaml --seed 0
about: >-
  Reproduces a known bug: a participant that voted yes commits on its own after a timeout. This
  violates the `no_unilateral_decision` property.
protocol: two_phase_commit
nodes: [A, B, C]
config: { flaw: commits_when_blocked }
network: { latency: 5ms }
script:
  - { at: 0s, through: A, do: 'transaction B,C' }
faults:
  - crash: A
    at: 10ms
run: { for: 210ms, seeds: 0..1 }
expect: { violated: [no_unilateral_decision] }
