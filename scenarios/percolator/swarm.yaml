about: >
  Swarm testing: each seed picks the number of nodes, the load, the kinds of faults and their rates. Each transaction
  is atomic and reads from one snapshot, and no key stays locked once the faults end.
protocol: percolator
nodes: [A, B, C]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients:
  count: 4
  think: 50ms
  timeout: 2s
  retry: 100ms
  until: 12s
  mix: { read: 40%, append: 40%, append_locking: 20% }
swarm:
  keep_each: 50%
  node_count: [1, 2, 3, 4, 5]
  network: { latency: 1ms..50ms, loss: 0%..20%, duplicate: 0%..10%, reorder: 0%..30% }
  disk: { fsync: 0ms..20ms, lose_unsynced: 0%..100%, torn_write: 0%..50% }
  clock: { skew: 0ms..500ms, drift: 0ppm..200ppm }
  clients: { think: 20ms..200ms, keys: [3, 10, 50] }
  config: { patience: [50ms, 1s], versions: [2, 20] }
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
run: { chaos: 8s, calm: 6s, seeds: 0..1_000 }
expect:
  always: [all, not serializable]
  eventually: { unlocked: 5s }
  sometimes:
    - read_waited
    - read_the_past
    - found_locked
    - write_conflict
    - client_undone
    - in_doubt
    - locks_kept
    - oracle_back
