# atomic_commit does not hold under the flaw decision_not_durable: C committed c1#1, but B aborted
# it.
# Shrunk from seed 1 of scenarios/two_phase_commit/crash_after_send.yaml with
# config.flaw=decision_not_durable:
#   from 2 faults, 13 requests, 4 nodes, 641ms, 266 events
#   to   1 fault, 1 request, 3 nodes, 1 decision, 203ms, 17 events
# The choices that this left to chance are fixed here by hand: it fails on every seed.
#   sim replay scenarios/two_phase_commit/flaws/decision_not_durable.yaml --seed 0
about: >-
  Reproduces a known bug: the coordinator announces a decision before it is on disk. This violates
  the `atomic_commit` property.
protocol: two_phase_commit
nodes: [A, B, C]
config: { flaw: decision_not_durable }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: 'transaction B,C' }
faults:
  - crash: A
    at: 100ms
    until: 200ms
schedule:
  - message: A -> B Decision#1
    drop: true
run: { for: 210ms, seeds: 0..1 }
expect: { violated: [atomic_commit] }
