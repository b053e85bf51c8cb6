# logs_keep_order does not hold under the flaw keeps_logs_in_memory: unseen message: c1#1 sent 2 to
# partition "1", but it was never polled:
#   c1#1 send 1 2: 0
# Shrunk from seed 7 of scenarios/maelstrom/crashes/kafka.yaml with
# config.flaw=keeps_logs_in_memory:
#   from 2 faults, 55 requests, 7 nodes, 20.0s, 243 events
#   to   1 fault, 2 requests, 1 node, 3.10s, 9 events
# It fails on every seed.
#   sim replay scenarios/maelstrom/flaws/keeps_logs_in_memory.yaml --seed 0
about: >-
  Reproduces a known bug: after a crash, a log reuses the offsets of the messages that it lost. This
  violates the `logs_keep_order` property.
protocol: maelstrom
nodes: [n0]
config: { flaw: keeps_logs_in_memory }
network: { latency: 1ms }
disk: { fsync: 1ms }
script:
  - { at: 0s, through: n0, do: send 1 2 }
  - { at: 1003ms, through: n0, do: drain 3 }
faults:
  - crash: n0
    at: 2ms
    until: 3ms
run: { for: 3100ms, seeds: 0..1 }
expect: { violated: [logs_keep_order] }
