about: >
  Up to 20 clients update the same two keys as fast as they can. A lock passes from one to the next in the entry that
  releases it, so more clients do not slow the others down. Compare the answers a second of the cells.
protocol: lock_service
nodes: [S, A, B, C]
network: { latency: 1ms..5ms }
disk: { fsync: 1ms }
clients: { count: 20, think: 0ms..1ms, timeout: 10s, retry: 5s, keys: 2, mix: { update: 100% } }
matrix:
  clients.count: [1, 5, 20]
run: { for: 10s, seeds: 0..300 }
expect:
  always: all
  eventually: { reply: 3s }
