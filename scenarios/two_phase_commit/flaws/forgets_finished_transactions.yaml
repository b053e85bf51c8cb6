# atomic_commit does not hold under the flaw forgets_finished_transactions: B committed c1#1, but B
# aborted it.
# Shrunk from seed 0 of scenarios/two_phase_commit/lossy.yaml with
# config.flaw=forgets_finished_transactions:
#   from 0 faults, 10 requests, 4 nodes, 461ms, 106 events
#   to   0 faults, 1 request, 2 nodes, 1 decision, 12.0ms, 12 events
# The choices that this left to chance are fixed here by hand: it fails on every seed.
#   sim replay scenarios/two_phase_commit/flaws/forgets_finished_transactions.yaml --seed 0
about: >-
  Reproduces a known bug: a participant forgets finished transactions, and treats a delayed Prepare
  as a new one. This violates the `atomic_commit` property.
protocol: two_phase_commit
nodes: [A, B]
config: { flaw: forgets_finished_transactions }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: 'transaction B' }
schedule:
  - message: A -> B Prepare#1
    copy: 10ms
run: { for: 15ms, seeds: 0..1 }
expect: { violated: [atomic_commit] }
