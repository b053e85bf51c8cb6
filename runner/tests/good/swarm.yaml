about: Faults that each seed draws.
protocol: register
nodes: 5
clients: { count: 2, think: 10ms..20ms, mix: { put: 3, get: 1 } }
swarm:
  enable_chance: 50%
  node_count: [3, 5, 7]
  network: { latency: 1ms..200ms, loss: 0%..20%, duplicate: 0%..10%, reorder: 0%..30% }
  disk: { fsync: 0ms..20ms }
  clients: { think: 10ms..500ms, keys: [1, 10], mix: some }
  clock: { skew: 0ms..500ms, drift: 0ppm..200ppm }
  faults:
    partition: { every: 1s..10s, lasting: 50ms..5s, shape: [one_alone, halves, one_way, bridge] }
    crash: { every: 2s..20s, lasting: 10ms..5s, at_most: any, mid_step: 50% }
    triggered: { at: [node, log_truncated, messages], count: 2, after: 0ms..10ms, lasting: 1ms..1s }
    pause: { every: 2s..20s, lasting: 10ms..2s, at_most: minority }
run: { chaos: 60s, calm: 10s, seeds: 0..100_000 }
expect: { always: [all, not one_leader_per_term], eventually: { reply: 2s }, sometimes: [log_truncated, leader_deposed] }
