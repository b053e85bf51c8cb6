about: >
  Swarm test: each seed picks the number of nodes, the load, and the kinds and rates of faults. Wall clocks are
  skewed, drift, stop and jump, and nodes crash in the middle of a step, but all three logical clocks still
  respect causal order.
protocol: clocks
nodes: [A, B, C]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients:
  count: 4
  think: 50ms
  timeout: 1s
  retry: 100ms
  until: 13s
  mix: { work: 30%, send: 70% }
swarm:
  keep_each: 50%
  node_count: [2, 3, 4, 5, 7]
  network: { latency: 1ms..100ms, loss: 0%..20%, duplicate: 0%..10%, reorder: 0%..30% }
  disk: { fsync: 0ms..20ms, lose_unsynced: 0%..100%, torn_write: 0%..50% }
  clock: { skew: 0ms..500ms, drift: 0ppm..200ppm }
  clients: { think: 5ms..200ms }
  config: { max_offset: [50ms, 250ms, 1s] }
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
    pause: { every: 500ms..4s, lasting: 10ms..1s, at_most: any }
    clock_stops: { every: 500ms..4s, lasting: 10ms..1s, at_most: any }
    clog: { every: 1s..5s, lasting: 50ms..2s, swizzle: 50% }
    disk_fails: { every: 1s..5s, lasting: 1ms..500ms, at_most: any }
    traps: { at: [asked_again, messages], count: 3, after: 0ms..50ms, lasting: 50ms..400ms }
faults:
  - { jump: it, by: -300ms, when: { message: Message, chance: 1% } }
  - { jump: it, by: +300ms, when: { message: Message, chance: 1% } }
run: { chaos: 10s, calm: 6s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 4s }
  sometimes:
    - effect_before_cause
    - concurrent
    - caught_up
    - longer_vector
    - wall_clock_behind
    - own_time_later
    - too_far_ahead
    - clock_went_back
    - asked_again
