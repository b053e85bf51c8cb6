about: >
  Swarm testing: each seed picks the number of query engines, the load, the kinds of faults and their rates.
  Transactions are serializable, and no file in the current snapshot is removed.
protocol: table_commits
nodes: [catalogue, store, A, B]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { count: 4, think: 50ms, timeout: 2s, retry: 200ms, until: 14s, mix: { append: 40%, read: 60% } }
swarm:
  keep_each: 50%
  node_count: [3, 4, 5, 7]
  network: { latency: 1ms..50ms, loss: 0%..20%, duplicate: 0%..10%, reorder: 0%..30% }
  disk: { fsync: 0ms..20ms, lose_unsynced: 0%..100%, torn_write: 0%..50% }
  clock: { skew: 0ms..500ms, drift: 0ppm..200ppm }
  clients: { think: 5ms..200ms, keys: [1, 3, 10] }
  # A commit that the faults delay for the whole retention period loses its files, as in Iceberg.
  config: { retention: [5s, 10s], clean: [10ms, 1s] }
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
    disk_slow: { every: 1s..5s, lasting: 100ms..1s, at_most: any, fsync: 20ms..200ms }
run: { chaos: 10s, calm: 10s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 6s }
  sometimes: [conflict, already_committed, orphan_removed]
