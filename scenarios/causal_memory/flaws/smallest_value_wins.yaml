# reply_matches_state does not hold under the flaw smallest_value_wins: A replied `1` to request
# c1#1 (`put z 2`), but the node holds 1 (1/A), 2 (2/A).
# Shrunk from seed 0 of scenarios/causal_memory/last_writer_wins_loss_rate.yaml with
# config.flaw=smallest_value_wins:
#   from 0 faults, 12 requests, 3 nodes, 168ms, 63 events
#   to   0 faults, 2 requests, 1 node, 10.0ms, 6 events
# It fails on every seed.
#   sim replay scenarios/causal_memory/flaws/smallest_value_wins.yaml --seed 0
about: >-
  Reproduces a known bug: a node resolves concurrent writes to the smallest value instead of the
  last writer's value. This violates the `reply_matches_state` property.
protocol: causal_memory
nodes: [A]
config: { flaw: smallest_value_wins, resolve: last_writer }
network: { latency: 10ms }
clients: { count: 1 }
script:
  - { at: 0s, through: A, do: put z 1 }
  - { at: 0s, by: c1, do: put z 2 }
run: { for: 11ms, seeds: 0..1 }
expect: { violated: [reply_matches_state] }
