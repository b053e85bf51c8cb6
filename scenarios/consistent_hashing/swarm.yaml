about: >
  Swarm test: each seed picks the numbers of replicas and virtual nodes, and how often requests are lost or
  reordered. The node that stores the ring also crashes, and rebuilds the ring from its disk.
protocol: consistent_hashing
nodes: [Ring, A]
config: { virtual_nodes: 10, keys: 50 }
network: { latency: 1ms..5ms }
disk: { fsync: 1ms }
clients: { count: 2, think: 50ms..200ms, timeout: 1s, retry: 100ms }
swarm:
  keep_each: 50%
  network: { latency: 1ms..60ms, loss: 0%..20%, reorder: 0%..30% }
  disk: { lose_unsynced: 0%..100%, torn_write: 0%..50% }
  config: { virtual_nodes: [1, 10], replicas: [1, 2, 3] }
  faults:
    crash: { every: 300ms..2s, lasting: 10ms..500ms, at_most: any, mid_step: 50% }
run: { chaos: 3s, calm: 2s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 1s }
  sometimes: [added, removed]
