about: >
  How much does optimistic concurrency cost? Eight clients change the same few partitions, and each commit forces the
  others to restart. Readers never wait, and always see complete snapshots.
protocol: table_commits
nodes: [catalogue, store, A, B, C]
network: { latency: 1ms..5ms }
disk: { fsync: 1ms }
clients: { count: 8, think: 20ms..100ms, timeout: 2s, retry: 200ms, keys: 3, mix: { append: 40%, read: 60% } }
run: { for: 5s, seeds: 0..1_000 }
measure: [latency, messages_per_request]
expect:
  always: all
  eventually: { reply: 1s }
  sometimes: [conflict]
