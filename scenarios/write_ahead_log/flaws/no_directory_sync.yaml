# acknowledged_writes_durable does not hold under the flaw no_directory_sync: A lost the
# acknowledged write c1#1 in a restart.
# Shrunk from seed 2 of scenarios/write_ahead_log/disk_errors.yaml with
# config.flaw=no_directory_sync:
#   from 4 faults, 82 requests, 1 node, 1.20s, 324 events
#   to   1 fault, 1 request, 1 node, 7.00ms, 7 events
# It fails on every seed.
#   sim replay scenarios/write_ahead_log/flaws/no_directory_sync.yaml --seed 0
about: >-
  Reproduces a known bug: a new log segment is synced, but its directory is not. This violates the
  `acknowledged_writes_durable` property.
protocol: write_ahead_log
nodes: [A]
config: { flaw: no_directory_sync }
network: { latency: 1ms }
disk: { fsync: 5ms }
script:
  - { at: 0s, through: A, do: put z 1 }
faults:
  - crash: A
    at: 6ms
    until: 7ms
run: { for: 7100us, seeds: 0..1 }
expect: { violated: [acknowledged_writes_durable] }
