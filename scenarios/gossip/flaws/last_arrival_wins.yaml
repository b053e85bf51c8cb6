# versions_never_regress does not hold under the flaw last_arrival_wins: A reverted y from 1 (2/A)
# to an older version: 1 (1/B).
# Shrunk (stopped early) from seed 0 of scenarios/gossip/lossy.yaml with
# config.flaw=last_arrival_wins:
#   from 1 fault, 8 requests, 5 nodes, 80.6ms, 44 events
#   to   0 faults, 3 requests, 2 nodes, 53.0ms, 21 events
# It fails on every seed.
#   sim replay scenarios/gossip/flaws/last_arrival_wins.yaml --seed 0
about: >-
  Reproduces a known bug: the last message to arrive is treated as the newest, so a delayed message
  restores an old value. This violates the `versions_never_regress` property.
protocol: gossip
nodes: [A, B]
config: { flaw: last_arrival_wins, round: 50ms }
network: { latency: 1ms }
disk: { fsync: 1ms }
clients: { count: 1 }
script:
  - { at: 5ms, through: A, do: put y 1 }
  - { at: 40ms, through: B, do: put y 1 }
  - { at: 50ms, by: c1, do: put y 1 }
run: { for: 53000001ns, seeds: 0..1 }
expect: { violated: [versions_never_regress] }
