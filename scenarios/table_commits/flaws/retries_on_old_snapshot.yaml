# serializable does not hold under the flaw retries_on_old_snapshot: these 2 transactions violate
# the isolation level (times in ms):
#   c1#1  0.000..8.000   append x  returned x []
#   c2#1  0.000..16.000  append x  returned x []
# Shrunk (stopped early) from seed 0 of scenarios/table_commits/flaws/retries_on_old_snapshot.yaml:
#   from 0 faults, 2 requests, 4 nodes, 40.0ms, 37 events
#   to   0 faults, 2 requests, 4 nodes, 17.5ms, 37 events
# Some choices are random: it fails on 40 of the first 40 seeds.
#   sim replay scenarios/table_commits/flaws/retries_on_old_snapshot.yaml --seed 0
about: >-
  Reproduces a known bug: after a conflict, a writer commits the files from its old snapshot again
  under the new snapshot number. This violates the `serializable` property.
protocol: table_commits
nodes: [catalogue, store, A, B]
config: { flaw: retries_on_old_snapshot }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: append x }
  - { at: 0s, through: B, do: append x }
run: { for: 17500us, seeds: 0..1 }
expect: { violated: [serializable] }
