about: >
  Swarm test: each seed picks the numbers of nodes and virtual nodes, the load, and the kinds and rates of
  faults. No quorum read misses a write, and once the faults stop, each key is on all of its replicas.
protocol: dynamo
nodes: [A, B, C, D]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients:
  count: 5
  think: 50ms
  timeout: 1s
  retry: 200ms
  until: 14s
  mix:
    put: 30%
    get: 35%
    delete: 5%
    put at one: 8%
    get at one: 8%
    put at all: 4%
    get at all: 4%
    add: 3%
    remove: 3%
swarm:
  keep_each: 50%
  node_count: [3, 4, 5, 7]
  network: { latency: 1ms..100ms, loss: 0%..20%, duplicate: 0%..10%, reorder: 0%..30% }
  disk: { fsync: 0ms..20ms, lose_unsynced: 0%..100%, torn_write: 0%..50% }
  clock: { skew: 0ms..500ms, drift: 0ppm..200ppm }
  clients: { think: 5ms..200ms, keys: [1, 3, 30] }
  config:
    places: [1, 16]
    random_places: [true]
    failover: [600ms, 1h]
    patience: [100ms, 400ms]
    interval: [20ms, 100ms, 500ms]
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
  eventually: { reply: 5s, replicated: 9s }
  sometimes:
    - side_by_side
    - asked_again
    - repaired
    - hinted
    - handed_over
    - caught_up
    - behind
    - moved
    - failed_over
    - returned
