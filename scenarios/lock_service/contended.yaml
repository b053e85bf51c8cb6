about: >
  Up to 20 clients update the same two keys as fast as they can. A lock passes to the next client in the same
  log entry that releases it, so adding clients does not reduce throughput. Compare the throughput for the
  different numbers of clients.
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
