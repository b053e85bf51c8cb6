# one_shard_per_row does not hold under the flaw serves_rows_after_split: shard 1 applied `prepare
# c1#3 x,k6 = 2` after row k6 had moved to another shard.
# Shrunk (stopped early) from seed 0 of scenarios/regions/shard_splits.yaml with
# config.flaw=serves_rows_after_split:
#   from 0 faults, 76 requests, 3 nodes, 2.04s, 1,942 events
#   to   0 faults, 3 requests, 2 nodes, 4 decisions, 1.00s, 99 events
# It fails on every seed.
#   sim replay scenarios/regions/flaws/serves_rows_after_split.yaml --seed 0
about: >-
  Reproduces a known bug: a leaseholder keeps serving rows that have been split off into another
  shard. This violates the `one_shard_per_row` property.
protocol: regions
nodes: [eu, us]
config: { flaw: serves_rows_after_split, overload_threshold: 40% }
network: { latency: 1ms }
script:
  - { at: 10ms, through: eu, do: put k6 1 }
  - { at: 10ms, through: eu, do: split k4 }
  - { at: 800ms, through: eu, do: 'put x,k6 2' }
schedule:
  - message: eu -> us Update#2
    drop: true
  - message: eu -> us Update#20
    drop: true
  - message: eu -> us Update#22
    drop: true
  - message: us -> eu Updated#1
    drop: true
run: { for: 1100ms, seeds: 0..1 }
expect: { violated: [one_shard_per_row] }
