about: >
  Swarm test: each seed picks the cluster size, the load, the gossip mode, and the kinds and rates of faults.
  Once the faults stop, all nodes converge.
protocol: gossip
nodes: [A, B, C]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients:
  count: 4
  think: 50ms
  timeout: 1s
  retry: 100ms
  until: 13s
  mix: { put: 40%, get: 40%, delete: 15%, add: 3%, remove: 2% }
swarm:
  keep_each: 50%
  node_count: [2, 3, 4, 5, 8]
  network: { latency: 1ms..100ms, loss: 0%..20%, duplicate: 0%..10%, reorder: 0%..30% }
  disk: { fsync: 0ms..20ms, lose_unsynced: 0%..100%, torn_write: 0%..50% }
  clock: { skew: 0ms..500ms, drift: 0ppm..200ppm }
  clients: { think: 5ms..200ms, keys: [1, 3, 30] }
  config:
    spread: [push, pull, push_pull, rumours]
    fanout: [1, 3]
    round: [50ms, 200ms]
    stop: [counter, coin, blind_counter, blind_coin]
    grace: [15s, 1h]     # both are longer than any partition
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
    pause: { every: 500ms..4s, lasting: 10ms..1s, at_most: any }
    clock_stops: { every: 1s..5s, lasting: 10ms..1s, at_most: any }
    clog: { every: 1s..5s, lasting: 50ms..2s, swizzle: 50% }
    disk_fails: { every: 1s..5s, lasting: 1ms..500ms, at_most: any }
    disk_full: { every: 1s..5s, lasting: 1ms..500ms, at_most: any }
    disk_slow: { every: 1s..5s, lasting: 100ms..1s, at_most: any, fsync: 20ms..200ms }
    traps: { at: [buried, outdated, missed, messages], count: 3, after: 0ms..50ms, lasting: 50ms..400ms }
run: { chaos: 10s, calm: 12s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 5s, rumours_end: 9s, same_copies: 11s }
  sometimes: [outdated, buried, asked_again, lost_interest, missed, tombstone_dropped]
