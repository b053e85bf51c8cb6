about: >
  Swarm test: each seed picks the number of workers, the load, and the kinds and rates of faults. Transactions
  stay serializable, and once the faults stop, no key remains locked.
protocol: lock_manager
nodes: [L, S, A, B, C]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { count: 4, think: 50ms, timeout: 3s, retry: 1s, until: 8s, mix: { read: 30%, append: 70% } }
swarm:
  keep_each: 50%
  node_count: [3, 4, 5, 6]
  network: { latency: 1ms..50ms, loss: 0%..20%, duplicate: 0%..10%, reorder: 0%..30% }
  disk: { fsync: 0ms..20ms, lose_unsynced: 0%..100%, torn_write: 0%..50% }
  clock: { skew: 0ms..500ms, drift: 0ppm..200ppm }
  clients: { think: 20ms..200ms, keys: [2, 5, 20] }
  config: { lease: [100ms, 500ms], retry: [20ms, 80ms] }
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
    pause: { every: 200ms..2s, lasting: 10ms..1s, at_most: any }
    clog: { every: 1s..5s, lasting: 50ms..2s, swizzle: 50% }
    disk_fails: { every: 1s..5s, lasting: 1ms..500ms, at_most: any }
run: { chaos: 8s, calm: 8s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { unlocked: 7s }
  sometimes: [lock_waited, circle, lease_over, fenced, done_before, manager_back, store_back]
