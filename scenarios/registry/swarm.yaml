about: >
  Swarm testing: each seed picks the number of services, the lease length, the kinds of faults and their rates. No
  reply lists a dead service, and once the faults end the list contains every service that is up.
protocol: registry
nodes: [Registry, A, B, C]
network: { latency: 1ms..10ms }
disk: { fsync: 1ms }
clients: { count: 5, think: 10ms..100ms, timeout: 2s, retry: 200ms }
swarm:
  keep_each: 50%
  node_count: [2, 3, 4, 6]
  network: { latency: 1ms..50ms, loss: 0%..20%, duplicate: 0%..20%, reorder: 0%..30% }
  disk: { lose_unsynced: 0%..100%, torn_write: 0%..50% }
  clock: { skew: 0ms..500ms, drift: 0ppm..200ppm }
  config: { lease: [200ms, 2s] }
  faults:
    partition: { every: 500ms..4s, lasting: 50ms..2s, shape: [one_alone, halves, one_way, random] }
    crash: { every: 100ms..2s, lasting: 5ms..1s, at_most: any, aim: [any, all, rolling], mid_step: 50% }
    pause: { every: 500ms..4s, lasting: 10ms..1s, at_most: any }
run: { chaos: 10s, calm: 8s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { discovered: 6s }
  sometimes: [registered, lease_over, told_of_a_change]
