about: >
  Every thousand entries, a checkpoint replaces the log written so far. The power then fails, and recovery needs only
  the last snapshot and the entries after it.
protocol: write_ahead_log
nodes: [A]
config: { checkpoint_every: 1_000 }
network: { latency: 100us }
disk: { fsync: 100us }
clients: { count: 10, think: 0ms..1ms, timeout: 1s, mix: { put: 80%, delete: 20% } }
faults:
  - { crash: A, at: 100ms, until: 110ms }
run: { for: 120ms, seeds: 0..1_000 }
expect:
  always: all
  sometimes: [checkpoint, entry_replayed]
