# acknowledged_writes_durable does not hold under the flaw checkpoint_drops_pending_entries: A lost
# the acknowledged write c1#1 in a restart.
# Shrunk from seed 3 of scenarios/write_ahead_log/disk_errors.yaml with
# config.flaw=checkpoint_drops_pending_entries:
#   from 4 faults, 80 requests, 1 node, 1.20s, 322 events
#   to   1 fault, 2 requests, 1 node, 31.0ms, 17 events
# It fails on every seed.
#   sim replay scenarios/write_ahead_log/flaws/checkpoint_drops_pending_entries.yaml --seed 0
about: >-
  Reproduces a known bug: a checkpoint removes log entries that are not in the snapshot yet. This
  violates the `acknowledged_writes_durable` property.
protocol: write_ahead_log
nodes: [A]
config: { flaw: checkpoint_drops_pending_entries, checkpoint_every: 1 }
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
expect: { violated: [acknowledged_writes_durable] }
