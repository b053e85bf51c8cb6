# atomic_commit does not hold under the flaw forgets_commit_before_acks: B committed c1#1, but C
# aborted it.
# Shrunk from seed 3 of scenarios/two_phase_commit/lossy.yaml with
# config.flaw=forgets_commit_before_acks:
#   from 0 faults, 4 requests, 4 nodes, 168ms, 43 events
#   to   0 faults, 1 request, 3 nodes, 1 decision, 203ms, 15 events
# The choices that this left to chance are fixed here by hand: it fails on every seed.
#   sim replay scenarios/two_phase_commit/flaws/forgets_commit_before_acks.yaml --seed 0
about: >-
  Reproduces a known bug: the coordinator forgets a commit before all participants have acknowledged
  it. This violates the `atomic_commit` property.
protocol: two_phase_commit
nodes: [A, B, C]
config: { flaw: forgets_commit_before_acks }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: 'transaction B,C' }
schedule:
  - message: A -> C Decision#1
    drop: true
run: { for: 210ms, seeds: 0..1 }
expect: { violated: [atomic_commit] }
