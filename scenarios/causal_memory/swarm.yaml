about: >
  Swarm test: each seed picks the number of nodes, the load, the conflict resolver, and the kinds and rates of
  faults. No client ever sees a write without its dependencies, and once the faults stop, all replicas converge.
  Shortly before the faults stop, A retires and hands over its writes.
protocol: causal_memory
nodes: [A, B, C]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients:
  count: 4
  think: 50ms
  timeout: 1s
  retry: 100ms
  until: 13s
  mix: { put: 45%, get: 45%, delete: 10% }
script:
  - { at: 9s, through: A, do: retire }
swarm:
  keep_each: 50%
  node_count: [2, 3, 4, 5]
  network: { latency: 1ms..100ms, loss: 0%..20%, duplicate: 0%..10%, reorder: 0%..30% }
  disk: { fsync: 0ms..20ms, lose_unsynced: 0%..100%, torn_write: 0%..50% }
  clock: { skew: 0ms..500ms, drift: 0ppm..200ppm }
  clients: { think: 5ms..200ms, keys: [1, 3, 30] }
  config: { anti_entropy: [50ms, 1s], resolve: [siblings, sum, last_writer] }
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
    traps: { at: [early, behind, messages], count: 3, after: 0ms..50ms, lasting: 10ms..400ms }
    pause: { every: 500ms..4s, lasting: 10ms..1s, at_most: any }
    clock_stops: { every: 1s..5s, lasting: 10ms..1s, at_most: any }
    clog: { every: 1s..5s, lasting: 50ms..2s, swizzle: 50% }
    disk_fails: { every: 1s..5s, lasting: 1ms..500ms, at_most: any }
faults:
  - { jump: it, by: -300ms, when: { step: request, chance: 1% } }
  - { jump: it, by: +300ms, when: { step: request, chance: 1% } }
run: { chaos: 10s, calm: 8s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 6s, same_copies: 7s }
  sometimes: [early, behind, side_by_side, clock_behind, asked_again]
