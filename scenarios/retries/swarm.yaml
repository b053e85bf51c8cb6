about: >
  Swarm testing: each seed picks the number of callers, their attempts and pauses, the kinds of faults and their
  rates. No caller retries too soon or too often, and every request gets a result.
protocol: retries
nodes: [Service, A, B, C]
config: { base: 100ms, jitter: 100ms, timeout: 100ms }
network: { latency: 1ms..10ms }
clients: { count: 10, think: 50ms..200ms, timeout: 10s, retry: 5s }
swarm:
  keep_each: 50%
  node_count: [2, 3, 4, 6]
  network: { latency: 1ms..200ms, loss: 0%..30%, duplicate: 0%..20%, reorder: 0%..30% }
  clock: { skew: 0ms..500ms, drift: 0ppm..200ppm }
  config: { attempts: [1, 2, 5], base: [50ms, 200ms], jitter: [0ms, 300ms] }
  faults:
    partition: { every: 500ms..4s, lasting: 50ms..2s, shape: [one_alone, halves, one_way, random] }
    crash: { every: 100ms..2s, lasting: 5ms..1s, at_most: any, aim: [any, all, rolling], mid_step: 50% }
    pause: { every: 500ms..4s, lasting: 10ms..1s, at_most: any }
run: { chaos: 10s, calm: 12s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 11s }
  sometimes: [retried, gave_up]
