about: >
  Swarm testing: each seed picks the numbers of nodes, shards and accounts, the kinds of faults and their rates.
  Transactions are strictly serializable, and no account stays locked once the faults end.
protocol: transfers
nodes: [A, B, C]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { count: 3, think: 100ms, timeout: 3s, retry: 300ms, keys: 3, until: 9s, mix: { transfer: 50%, balance: 30%, audit: 20% } }
swarm:
  keep_each: 50%
  node_count: [1, 3, 4, 5]
  network: { latency: 1ms..50ms, loss: 0%..20%, duplicate: 0%..10%, reorder: 0%..30% }
  disk: { fsync: 0ms..20ms, lose_unsynced: 0%..100%, torn_write: 0%..50% }
  clock: { skew: 0ms..500ms, drift: 0ppm..200ppm }
  clients: { think: 20ms..200ms, keys: [2, 3, 6] }
  config: { shards: [1, 2, 3] }
  faults:
    partition: { every: 500ms..4s, lasting: 50ms..3s, shape: [one_alone, halves, one_way, bridge, random] }
    crash: { every: 300ms..4s, lasting: 10ms..2s, at_most: any, aim: [any, minority, all, rolling], mid_step: 50% }
    pause: { every: 500ms..4s, lasting: 10ms..1s, at_most: any }
run: { chaos: 10s, calm: 9s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { settled: 8s }
  sometimes: [transferred, insufficient, asked_again, locks_taken_over]
