about: >
  Swarm test: each seed picks the number of nodes, state or delta replication, the load, and the kinds and rates
  of faults. No acknowledged update is ever lost, replicas that have received the same updates have the same
  state, and once the faults stop, all replicas converge.
protocol: crdt
nodes: [A, B, C]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { count: 4, think: 50ms, timeout: 1s, retry: 100ms, until: 13s }
swarm:
  keep_each: 50%
  node_count: [2, 3, 4, 5, 7]
  network: { latency: 1ms..200ms, loss: 0%..20%, duplicate: 0%..10%, reorder: 0%..30% }
  disk: { fsync: 0ms..20ms, lose_unsynced: 0%..100%, torn_write: 0%..50% }
  clock: { skew: 0ms..500ms, drift: 0ppm..200ppm }
  clients: { think: 5ms..200ms, keys: [1, 3, 30], mix: some }
  config:
    spread: [state, delta]
    anti_entropy: [20ms, 200ms]
    type: [~, ~, ~, pn_counter]     # a quarter of the runs have only a counter, and refuse the other operations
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
    traps: { at: [sent_everything, messages], count: 3, after: 0ms..50ms, lasting: 50ms..400ms }
    pause: { every: 500ms..4s, lasting: 10ms..1s, at_most: any }
    clock_stops: { every: 1s..5s, lasting: 10ms..1s, at_most: any }
    clog: { every: 1s..5s, lasting: 50ms..2s, swizzle: 50% }
    disk_fails: { every: 1s..5s, lasting: 1ms..500ms, at_most: any }
    disk_slow: { every: 1s..5s, lasting: 100ms..1s, at_most: any, fsync: 20ms..200ms }
faults:
  - { jump: it, by: -300ms, when: { step: request, chance: 1% } }
  - { jump: it, by: +300ms, when: { step: request, chance: 1% } }
run: { chaos: 10s, calm: 9s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 4s, same_state: 8s }
  sometimes:
    - asked_again
    - refused
    - heard_again
    - sent_everything
    - added_again
    - addition_won
    - same_time
    - clock_behind
