# one_shard_per_row does not hold under the flaw writes_during_split: shard 1 applied `c2#1 k4 = 1`
# after row k4 had moved to another shard.
# Shrunk from seed 0 of scenarios/regions/shard_splits.yaml with config.flaw=writes_during_split:
#   from 0 faults, 41 requests, 3 nodes, 1.02s, 899 events
#   to   0 faults, 2 requests, 2 nodes, 4.00ms, 15 events
# It fails on every seed.
#   sim replay scenarios/regions/flaws/writes_during_split.yaml --seed 0
about: >-
  Reproduces a known bug: during a shard split, the leaseholder keeps writing to the rows being
  moved, and the new shard misses those writes. This violates the `one_shard_per_row` property.
protocol: regions
nodes: [eu, us]
config: { flaw: writes_during_split }
network: { latency: 1ms }
script:
  - { at: 0s, through: eu, do: split k4 }
  - { at: 0s, through: us, do: put k4 1 }
run: { for: 4100us, seeds: 0..1 }
expect: { violated: [one_shard_per_row] }
