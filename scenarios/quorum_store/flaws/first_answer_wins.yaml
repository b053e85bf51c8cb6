# no_stale_versions_returned does not hold under the flaw first_answer_wins: c1#1 returned version
# 0/A of z after a client had already seen the newer version 1/B.
# Shrunk from seed 0 of scenarios/quorum_store/lossy.yaml with config.flaw=first_answer_wins:
#   from 0 faults, 46 requests, 5 nodes, 982ms, 959 events
#   to   0 faults, 2 requests, 3 nodes, 1 decision, 28.0ms, 19 events
# It fails on every seed.
#   sim replay scenarios/quorum_store/flaws/first_answer_wins.yaml --seed 0
about: >-
  Reproduces a known bug: a coordinator uses the first version that a replica reports instead of the
  newest one. This violates the `no_stale_versions_returned` property.
protocol: quorum_store
nodes: [A, B, C]
config: { flaw: first_answer_wins }
network: { latency: 4ms }
disk: { fsync: 1ms }
script:
  - { at: 0s, through: B, do: put z 1 }
  - { at: 20ms, through: A, do: get z }
schedule:
  - message: B -> A Write#1
    delay: 40ms
run: { for: 29ms, seeds: 0..1 }
expect: { violated: [no_stale_versions_returned] }
