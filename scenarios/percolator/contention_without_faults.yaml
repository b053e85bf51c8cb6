about: >
  Many clients use the same few keys at once, with no faults. Each transaction reads from one snapshot, and when two
  write the same key concurrently, one has to restart. Write skew is allowed: two transactions may each write what the
  other only reads.
protocol: percolator
nodes: [A, B, C]
network: { latency: 1ms..10ms }
disk: { fsync: 1ms }
clients: { count: 5, think: 0ms..100ms, timeout: 2s, retry: 200ms, keys: 5, until: 9s, mix: { read: 40%, append: 60% } }
run: { for: 10s, seeds: 0..1_000 }
expect:
  always: [all, not serializable]
  eventually: { reply: 2s, unlocked: 9s }
  sometimes: [read_waited, read_the_past, found_locked, write_conflict]
