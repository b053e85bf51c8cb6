about: >
  Swarm test: each seed picks the numbers of brokers and controllers and the kinds and rates of faults, while
  clients reassign the partition. No acknowledged record is lost, and once the faults stop, all replicas are
  back in sync.
protocol: kraft
nodes: [K1, K2, K3, A, B, C, D]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { count: 3, think: 100ms, timeout: 1s, retry: 200ms, until: 13s, mix: { produce: 60%, consume: 35%, reassign: 5% } }
swarm:
  keep_each: 50%
  node_count: [6, 7, 8]
  network: { latency: 1ms..50ms, loss: 0%..20%, duplicate: 0%..10%, reorder: 0%..30% }
  disk: { fsync: 0ms..20ms, lose_unsynced: 0%..100%, torn_write: 0%..50% }
  clock: { skew: 0ms..500ms, drift: 0ppm..200ppm }
  clients: { think: 20ms..300ms }
  config: { controllers: [1, 3], min_insync_replicas: [1, 2], session_timeout: [200ms, 800ms], replica_lag: [500ms, 2s] }
  faults:
    partition: { every: 500ms..4s, lasting: 50ms..3s, shape: [one_alone, halves, one_way, bridge, random] }
    crash: { every: 300ms..4s, lasting: 10ms..2s, at_most: any, aim: [any, minority, all, rolling], mid_step: 50% }
    pause: { every: 500ms..4s, lasting: 10ms..1s, at_most: any }
run: { chaos: 10s, calm: 7s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 5s, stable_leader: 5s, same_log: 6s, in_sync: 5s }
  sometimes: [took_over, eligible_elected, reassigned, replica_deleted, too_few_in_sync]
