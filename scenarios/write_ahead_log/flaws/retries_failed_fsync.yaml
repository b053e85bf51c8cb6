# acknowledged_writes_durable does not hold under the flaw retries_failed_fsync: A lost the
# acknowledged write c1#1 in a restart.
# Shrunk from seed 6 of scenarios/write_ahead_log/disk_errors.yaml with
# config.flaw=retries_failed_fsync:
#   from 4 faults, 79 requests, 1 node, 1.21s, 306 events
#   to   2 faults, 1 request, 1 node, 27.0ms, 13 events
# It fails on every seed.
#   sim replay scenarios/write_ahead_log/flaws/retries_failed_fsync.yaml --seed 0
about: >-
  Reproduces a known bug: a failed sync is retried without first rewriting the affected entries.
  This violates the `acknowledged_writes_durable` property.
protocol: write_ahead_log
nodes: [A]
config: { flaw: retries_failed_fsync }
network: { latency: 1ms }
disk: { fsync: 5ms }
script:
  - { at: 5ms, through: A, do: put k4 1 }
faults:
  - disk_fails: A
    at: 10ms
    until: 15ms
  - crash: A
    at: 16ms
    until: 17ms
run: { for: 28ms, seeds: 0..1 }
expect: { violated: [acknowledged_writes_durable] }
