about: >
  Swarm test: each seed picks the number of cache nodes and virtual nodes, the TTL, the load, and the kinds and
  rates of faults. The cache stays linearizable, and once the faults stop, every cached copy matches the
  database.
protocol: cache
nodes: [database, A, B, C]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients:
  count: 4
  think: 50ms
  timeout: 1s
  retry: 100ms
  until: 13s
  mix: { put: 25%, get: 70%, delete: 5% }
swarm:
  keep_each: 50%
  node_count: [4, 5, 6, 8]
  network: { latency: 1ms..100ms, loss: 0%..20%, duplicate: 0%..10%, reorder: 0%..30% }
  disk: { fsync: 0ms..20ms, lose_unsynced: 0%..100%, torn_write: 0%..50% }
  clock: { skew: 0ms..500ms, drift: 0ppm..200ppm }
  clients: { think: 5ms..200ms, keys: [1, 3, 10] }
  config: { ttl: [100ms, 2s], places: [3, 100], replicas: [2, 3], capacity: [2, 100] }
  faults:
    partition:
      every: 500ms..4s
      lasting: 50ms..3s
      shape: [one_alone, halves, one_way, bridge, majorities_ring, random, flapping]
    crash:
      every: 300ms..4s
      lasting: 10ms..2s
      at_most: any
      aim: [any, minority, all, rolling]
      mid_step: 50%
    traps: { at: messages, count: 3, after: 0ms..50ms, lasting: 10ms..400ms }
    pause: { every: 500ms..4s, lasting: 10ms..1s, at_most: any }
    clog: { every: 1s..5s, lasting: 50ms..2s, swizzle: 50% }
    disk_fails: { every: 1s..5s, lasting: 1ms..500ms, at_most: any }
    disk_slow: { every: 1s..5s, lasting: 100ms..1s, at_most: any, fsync: 20ms..200ms }
run: { chaos: 10s, calm: 10s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 4s, copies_agree: 8s }
  sometimes: [hit, invalidated, late_fill, expired, written_before]
