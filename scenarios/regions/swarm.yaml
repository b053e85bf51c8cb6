about: >
  Swarm testing: each seed picks the number of nodes and of pinned regions, the load, the kinds of faults and their
  rates. Shards are split when a node is overloaded or a client requests it. No acknowledged write is lost, and all
  replicas converge once the faults end.
protocol: regions
nodes: [eu, us, asia]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients:
  count: 5
  think: 50ms
  timeout: 3s
  retry: 200ms
  until: 19s
  mix: { put: 30%, get: 25%, get nearby: 25%, put async: 5%, put both: 10%, move: 3%, split: 2% }
swarm:
  keep_each: 50%
  node_count: [3, 4, 5, 6]
  network: { latency: 1ms..100ms, loss: 0%..20%, duplicate: 0%..10%, reorder: 0%..30% }
  disk: { fsync: 0ms..20ms, lose_unsynced: 0%..100%, torn_write: 0%..50% }
  clock: { skew: 0ms..5s, drift: 0ppm..200ppm }
  clients: { think: 5ms..200ms, keys: [2, 3, 10] }
  config: { pinned: [0, 1], lease: [300ms, 1s], hot: [40%, 100%] }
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
run: { chaos: 10s, calm: 12s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 6s, replicated: 8s }
  sometimes: [read_nearby, too_old, moved, handed_over, divided]
