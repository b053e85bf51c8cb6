about: >
  Swarm test: each seed picks the number of replicas, how long a transaction keeps its snapshot, the load, and
  the kinds and rates of faults. No transaction reads from two snapshots, no update is lost, and once the faults
  stop, all old versions are garbage collected.
protocol: mvcc
nodes: [A, B, C]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients:
  count: 5
  think: 50ms
  timeout: 1s
  retry: 100ms
  until: 8s
  mix: { get: 45%, put: 25%, delete: 5%, commit: 20%, abort: 5% }
swarm:
  keep_each: 50%
  node_count: [1, 2, 3, 5]
  network: { latency: 1ms..100ms, loss: 0%..20%, duplicate: 0%..10%, reorder: 0%..30% }
  disk: { fsync: 0ms..20ms, lose_unsynced: 0%..100%, torn_write: 0%..50% }
  clock: { skew: 0ms..500ms, drift: 0ppm..200ppm }
  clients: { think: 5ms..100ms, keys: [2, 5, 20] }
  config: { patience: [200ms, 1s] }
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
run: { chaos: 8s, calm: 9s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { collected: 8s }
  sometimes: [read_the_past, read_waited, conflict, committed_before, aborted, expired, too_old, primary_back, replica_back]
