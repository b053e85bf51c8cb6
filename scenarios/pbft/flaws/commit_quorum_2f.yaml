# agreement does not hold under the flaw commit_quorum_2f: at sequence number 1, A executed batch
# fec8, but B executed batch 6932.
# Shrunk from seed 0 of scenarios/pbft/commit_below_quorum.yaml with config.flaw=commit_quorum_2f:
#   from 3 faults, 2 requests, 4 nodes, 2 decisions, 106ms, 59 events
#   to   3 faults, 2 requests, 4 nodes, 2 decisions, 106ms, 62 events
# It fails on every seed.
#   sim replay scenarios/pbft/flaws/commit_quorum_2f.yaml --seed 0
about: >-
  Reproduces a known bug: a batch is committed with one vote fewer than a quorum. This violates the
  `agreement` property.
protocol: pbft
nodes: [A, B, C, D]
config: { flaw: commit_quorum_2f, view_change_timeout: 100ms }
network: { latency: 1ms }
script:
  - { at: 0s, through: C, do: put x 1 }
  - { at: 20ms, through: B, do: put x 1 }
faults:
  - byzantine: D
    how: commits_at_once
    at: 0s
    until: 50ms
  - byzantine: D
    how: conceals_prepared
    at: 0s
  - partition: A | B,C,D
    at: 4ms
schedule:
  - message: B -> C Prepare#1
    drop: true
  - message: C -> B Prepare#1
    drop: true
run: { for: 110ms, seeds: 0..1 }
expect: { violated: [agreement] }
