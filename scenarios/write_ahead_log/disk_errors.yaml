about: >
  The disk reports errors for a while, and drops the data that it was asked to sync. Simply repeating the sync
  succeeds, but the data is not on disk, as the next crash reveals.
protocol: write_ahead_log
nodes: [A]
config: { checkpoint_every: 20 }
network: { latency: 1ms..5ms }
disk: { fsync: 5ms..10ms, lose_unsynced: 80% }
clients:
  count: 3
  think: 10ms..50ms
  timeout: 1s
  retry: 100ms
  until: 3s
  mix: { put: 50%, cas: 20%, delete: 10%, get: 20% }
faults:
  - disk_fails: A
    at: 1s
    until: 1005ms
  - disk_fails: A
    at: 2s
    until: 2005ms
  - crash: A
    at: 1100ms
    until: 1200ms
  - crash: A
    at: 2100ms
    until: 2200ms
run: { for: 5s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 1s }
  sometimes: [sync_failed, entry_replayed]
