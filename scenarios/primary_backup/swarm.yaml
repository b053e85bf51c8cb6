about: >
  Swarm testing: each seed picks the number of servers, the load, the kinds of faults and their rates. The view
  service fails too. Acknowledged writes survive, and once the faults end and all nodes are up, every request is
  answered.
protocol: primary_backup
nodes: [V, A, B, C]
config: { ping: 50ms, patience: 200ms }
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients:
  count: 3
  think: 100ms
  timeout: 1s
  until: 13s
  mix: { put: 40%, get: 40%, cas: 10%, delete: 10% }
swarm:
  keep_each: 50%
  node_count: [3, 4, 6]
  network: { latency: 1ms..100ms, loss: 0%..20%, duplicate: 0%..10%, reorder: 0%..30% }
  disk: { fsync: 0ms..20ms }
  clock: { drift: 0ppm..200ppm }
  clients: { think: 10ms..500ms, keys: [1, 3, 10] }
  config: { ping: [20ms, 50ms], retry: [20ms, 50ms, 200ms] }
  faults:
    partition: { every: 500ms..4s, lasting: 50ms..3s, shape: [one_alone, halves, one_way, bridge, random] }
    crash:
      every: 300ms..4s
      lasting: 10ms..2s
      at_most: any
      aim: [any, all, rolling]
      mid_step: 50%
    traps: { at: messages, count: 3, after: 0ms..50ms, lasting: 10ms..400ms }
    pause: { every: 500ms..4s, lasting: 10ms..1s, at_most: any }
run: { chaos: 10s, calm: 6s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 4s, stable_leader: 4s, in_step: 5s }
  sometimes:
    - took_over
    - primary_deposed
    - old_primary_refused
    - waits_for_the_primary
    - late_state
    - answered_again
