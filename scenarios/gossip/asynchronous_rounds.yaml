about: >
  Measures how long a write takes to reach all nodes when each node gossips at random times, once a second on
  average. In this model the expected time is known exactly for any fan-out (Janson 1999).
protocol: gossip
nodes: 100
config: { fanout: 1, round: { mean: 1s, max: 1h } }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: put x 1, expect: ok }
matrix:
  config.fanout: [1, 2, 3]
  config.spread: [push, pull, push_pull]
measure: [time_to_all, messages_to_all]
run: { for: 40s, seeds: 0..1_000 }
expect:
  always: [versions_never_regress]
