# acknowledged_writes_durable does not hold under the flaw installs_unsynced_snapshot: A lost the
# acknowledged write c1#1 in a restart.
# Shrunk from seed 0 of scenarios/write_ahead_log/disk_errors.yaml with
# config.flaw=installs_unsynced_snapshot:
#   from 4 faults, 79 requests, 1 node, 1.20s, 316 events
#   to   1 fault, 1 request, 1 node, 31.0ms, 11 events
# It fails on every seed.
#   sim replay scenarios/write_ahead_log/flaws/installs_unsynced_snapshot.yaml --seed 0
about: >-
  Reproduces a known bug: a snapshot replaces the previous one before it is synced. This violates
  the `acknowledged_writes_durable` property.
protocol: write_ahead_log
nodes: [A]
config: { flaw: installs_unsynced_snapshot, checkpoint_every: 1 }
network: { latency: 1ms }
disk: { fsync: 5ms }
script:
  - { at: 0s, through: A, do: put x 1 }
faults:
  - crash: A
    at: 25ms
    until: 26ms
run: { for: 32ms, seeds: 0..1 }
expect: { violated: [acknowledged_writes_durable] }
