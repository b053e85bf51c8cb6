about: >
  Swarm testing: each seed picks the number of services, the kinds of faults and their rates. Each trip is booked at
  all services or at none, and all trips finish once the faults end.
protocol: saga
nodes: [Agency, Flight, Hotel, Car]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients:
  count: 4
  think: 50ms
  timeout: 1s
  until: 11s
  mix: { book: 60%, book as: 30%, define: 10% }
swarm:
  keep_each: 50%
  node_count: [2, 3, 4, 6]
  network: { latency: 1ms..100ms, loss: 0%..20%, duplicate: 0%..20%, reorder: 0%..30% }
  disk: { fsync: 0ms..20ms, lose_unsynced: 0%..100%, torn_write: 0%..50% }
  clock: { drift: 0ppm..200ppm }
  clients: { think: 5ms..200ms, keys: [10, 100, 1_000] }
  config: { retry: [20ms, 100ms, 500ms], attempts: [1, 2, 5], seats: [1, 3, 10] }
  faults:
    partition: { every: 500ms..4s, lasting: 50ms..2s, shape: [one_alone, halves, one_way, random] }
    crash:
      every: 100ms..2s
      lasting: 5ms..1s
      at_most: any
      aim: [any, all, rolling]
      mid_step: 50%
    traps: { at: messages, count: 3, after: 0ms..50ms, lasting: 10ms..400ms }
    pause: { every: 500ms..4s, lasting: 10ms..1s, at_most: any }
    disk_fails: { every: 1s..5s, lasting: 1ms..500ms, at_most: any }
run: { chaos: 10s, calm: 12s, seeds: 0..1_000 }
expect:
  always: [all, not isolated]
  eventually: { settled: 10s }
  sometimes:
    - went_back
    - gave_up
    - undo_unanswered
    - undone_unseen
    - came_too_late
    - done_before
    - began_again
    - service_back
