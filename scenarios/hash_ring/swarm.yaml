about: >
  Swarm test: each seed picks the number of nodes, how often they join and leave, and the kinds and rates of
  faults. The store stays linearizable, and once the faults stop, each node has exactly the keys that it owns.
protocol: hash_ring
nodes: [Keeper, A, B, C]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients:
  count: 5
  think: 50ms
  timeout: 5s
  retry: 100ms
  until: 14s
  mix: { put: 35%, get: 35%, delete: 5%, cas: 15%, add: 5%, remove: 5% }
swarm:
  keep_each: 50%
  node_count: [3, 4, 6]
  network: { latency: 1ms..100ms, loss: 0%..20%, duplicate: 0%..10%, reorder: 0%..30% }
  disk: { fsync: 0ms..20ms, lose_unsynced: 0%..100%, torn_write: 0%..50% }
  clock: { skew: 0ms..500ms, drift: 0ppm..200ppm }
  clients: { think: 5ms..200ms, keys: [1, 3, 30] }
  faults:
    partition:
      every: 500ms..4s
      lasting: 50ms..3s
      shape: [one_alone, halves, one_way, bridge, random, flapping]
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
run: { chaos: 10s, calm: 10s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 7s, settled: 9s }
  sometimes: [moved, busy, on_its_way, sent_again, asked_again]
