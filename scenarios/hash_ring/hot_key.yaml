about: >
  Adding nodes increases write throughput, unless all writes go to one hot key. Each node can store a hundred
  writes a second, and nine nodes store more than twice as many as three. A hot key lives on a single node, so
  the other nodes cannot help with it.
protocol: hash_ring
nodes: [Keeper, A, B, C]
network: { latency: 1ms..10ms }
disk: { fsync: 10ms }
clients: { count: 100, rate: 800/s, timeout: 10s, retry: 5s, keys: 1_000, mix: { put: 100% } }
matrix:
  nodes:
    3: { expect.measured: { latency: 1s..1.5s } }
    9: { nodes: 10, expect.measured: { latency: 450ms..750ms } }
    3, one key: { clients.keys: 1, expect.measured: { latency: 2s..2.4s } }
    9, one key: { nodes: 10, clients.keys: 1, expect.measured: { latency: 2s..2.4s } }
run: { for: 5s, seeds: 0..100 }
expect:
  always: all
