about: >
  Swarm test: each seed picks the number of callers and the kinds and rates of faults. No payment is made twice,
  and once the faults stop, the service recovers.
protocol: circuit_breaker
nodes: [Bank, Shop, Cafe, Cinema]
network: { latency: 1ms..10ms }
disk: { fsync: 1ms }
clients: { count: 40, rate: 50/s, timeout: 5s }
swarm:
  keep_each: 50%
  node_count: [2, 3, 4, 6]
  network: { latency: 1ms..50ms, loss: 0%..20%, duplicate: 0%..20%, reorder: 0%..30% }
  disk: { lose_unsynced: 0%..100%, torn_write: 0%..50% }
  clock: { skew: 0ms..500ms, drift: 0ppm..200ppm }
  config: { attempts: [1, 2, 5], failures: [1, 3, 10], rest: [200ms, 1s] }
  faults:
    partition: { every: 500ms..4s, lasting: 50ms..2s, shape: [one_alone, halves, one_way, random] }
    crash: { every: 100ms..2s, lasting: 5ms..1s, at_most: any, aim: [any, all, rolling], mid_step: 50% }
    traps: { at: messages, count: 3, after: 0ms..50ms, lasting: 10ms..400ms }
    pause: { every: 500ms..4s, lasting: 10ms..1s, at_most: any }
    disk_fails: { every: 1s..5s, lasting: 1ms..500ms, at_most: any }
run: { chaos: 10s, calm: 12s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { recovers: 10s }
  sometimes: [opened, spared, tried_again, closed_again, late, paid_before]
