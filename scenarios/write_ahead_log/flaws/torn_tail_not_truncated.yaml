# acknowledged_writes_durable does not hold under the flaw torn_tail_not_truncated: A lost the
# acknowledged write c1#1 in a restart.
# Shrunk from seed 5 of scenarios/write_ahead_log/power_cuts.yaml with
# config.flaw=torn_tail_not_truncated:
#   from 2 faults, 73 requests, 1 node, 533ms, 339 events
#   to   2 faults, 3 requests, 1 node, 1 decision, 55.0ms, 19 events
# It fails on every seed.
#   sim replay scenarios/write_ahead_log/flaws/torn_tail_not_truncated.yaml --seed 0
about: >-
  Reproduces a known bug: recovery leaves a gap in the log, and the next recovery stops there and
  loses newer entries. This violates the `acknowledged_writes_durable` property.
protocol: write_ahead_log
nodes: [A]
config: { flaw: torn_tail_not_truncated }
network: { latency: 1ms }
disk: { fsync: 10ms }
clients: { count: 1 }
script:
  - { at: 10ms, through: A, do: put k3 1 }
  - { at: 10ms, through: A, do: put k3 1 }
  - { at: 23ms, by: c1, do: put k3 1 }
faults:
  - crash: A
    at: 22ms
    until: 23ms
  - crash: A
    at: 44ms
    until: 45ms
schedule:
  - left: A#1
    kept: 0
    torn: true
run: { for: 56ms, seeds: 0..1 }
expect: { violated: [acknowledged_writes_durable] }
