# serializable does not hold under the flaw retry_not_deduplicated: this transaction violates the
# isolation level (times in ms):
#   c1#1  0.000..260.000  append x  returned x [c1#1]
# Shrunk (stopped early) from seed 0 of scenarios/table_commits/flaws/retry_not_deduplicated.yaml:
#   from 0 faults, 2 requests, 3 nodes, 1 decision, 600ms, 34 events
#   to   0 faults, 1 request, 3 nodes, 1 decision, 262ms, 27 events
# Some choices are random: it fails on 40 of the first 40 seeds.
#   sim replay scenarios/table_commits/flaws/retry_not_deduplicated.yaml --seed 0
about: >-
  Reproduces a known bug: a commit whose reply was lost is made a second time, which duplicates its
  rows. This violates the `serializable` property.
protocol: table_commits
nodes: [catalogue, store, A]
config: { flaw: retry_not_deduplicated }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: append x }
schedule:
  - message: catalogue -> A Committed#1
    drop: true
run: { for: 262500us, seeds: 0..1 }
expect: { violated: [serializable] }
