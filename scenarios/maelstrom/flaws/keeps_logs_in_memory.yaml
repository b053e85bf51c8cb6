# logs_keep_order does not hold under the flaw keeps_logs_in_memory: unseen message: c1#1 sent 5 to
# partition "4", but it was never polled:
#   c1#1 send 4 5: 0
# Shrunk from seed 7 of scenarios/maelstrom/crashes/kafka.yaml with
# config.flaw=keeps_logs_in_memory:
#   from 2 faults, 53 requests, 7 nodes, 10.0s, 236 events
#   to   0 faults, 3 requests, 1 node, 2.10ms, 10 events
# It fails on every seed.
#   sim replay scenarios/maelstrom/flaws/keeps_logs_in_memory.yaml --seed 0
about: >-
  Violates logs_keep_order: after a crash, a log reuses the offsets of the messages that it lost.
protocol: maelstrom
nodes: [n0]
config: { flaw: keeps_logs_in_memory }
network: { latency: 1ms }
disk: { fsync: 1ms }
clients: { count: 1 }
script:
  - { at: 0s, through: n0, do: send 1 2 }
  - { at: 0s, through: n0, do: poll 3 }
  - { at: 0s, by: c1, do: send 4 5 }
run: { for: 2100us, seeds: 0..1 }
expect: { violated: [logs_keep_order] }
