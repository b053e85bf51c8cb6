# answered_is_kept does not hold under the flaw covers_waiting: A lost the acknowledged write c1#1
# in a restart.
# Shrunk from seed 3 of scenarios/write_ahead_log/refusing_disk.yaml with
# config.flaw=covers_waiting:
#   from 4 faults, 80 requests, 1 node, 1.20s, 322 events
#   to   1 fault, 2 requests, 1 node, 31.0ms, 17 events
# It fails on every seed.
#   sim replay scenarios/write_ahead_log/flaws/covers_waiting.yaml --seed 0
about: >-
  Reproduces a known bug: a checkpoint removes log entries that are not in the snapshot yet. This
  violates the `answered_is_kept` property.
protocol: write_ahead_log
nodes: [A]
config: { flaw: covers_waiting, checkpoint_every: 1 }
network: { latency: 1ms }
disk: { fsync: 5ms }
clients: { count: 1 }
script:
  - { at: 5ms, through: A, do: put x 1 }
  - { at: 5ms, by: c1, do: put x 1 }
faults:
  - crash: A
    at: 25500us
    until: 26ms
run: { for: 32ms, seeds: 0..1 }
expect: { violated: [answered_is_kept] }
