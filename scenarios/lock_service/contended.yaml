about: >
  Up to 20 clients update the same two keys as fast as they can. A lock passes to the next client in the same
  log entry that releases it, so adding clients does not reduce throughput. Each client has one update in
  progress at a time, so the throughput is the number of clients divided by the latency: about 29, 86 and 97
  updates a second.
protocol: lock_service
nodes: [S, A, B, C]
network: { latency: 1ms..5ms }
disk: { fsync: 1ms }
clients: { count: 20, think: 0ms..1ms, timeout: 10s, retry: 5s, keys: 2, mix: { update: 100% } }
matrix:
  clients.count:
    1: { clients.count: 1, expect.measured: { latency: 31ms..37ms } }
    5: { clients.count: 5, expect.measured: { latency: 55ms..62ms } }
    20: { clients.count: 20, expect.measured: { latency: 190ms..220ms } }
measure: [latency]
run: { for: 10s, seeds: 0..300 }
expect:
  always: all
  eventually: { reply: 3s }
