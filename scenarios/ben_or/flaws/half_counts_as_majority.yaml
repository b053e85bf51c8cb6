# one_value_per_round does not hold under the flaw half_counts_as_majority: in round 1, A voted for
# 0, but C voted for 1.
# Shrunk from seed 0 of scenarios/ben_or/even_cluster.yaml with config.flaw=half_counts_as_majority:
#   from 0 faults, 4 requests, 4 nodes, 6.73ms, 20 events
#   to   0 faults, 2 requests, 4 nodes, 1 decision, 2.00ms, 15 events
# It fails on every seed.
#   sim replay scenarios/ben_or/flaws/half_counts_as_majority.yaml --seed 0
about: >-
  Reproduces a known bug: two reports out of four count as a majority, which lets both values win
  the same round. This violates the `one_value_per_round` property.
protocol: ben_or
nodes: [A, B, C, D]
config: { flaw: half_counts_as_majority }
network: { latency: 1ms }
script:
  - { at: 0ms, through: B, do: propose 0 }
  - { at: 0ms, through: D, do: propose 1 }
schedule:
  - message: B -> C Report#1
    delay: 5ms
run: { for: 2100us, seeds: 0..1 }
expect: { violated: [one_value_per_round] }
