about: >
  Swarm test: each seed picks the number of managers, the lease length, the load, and the kinds and rates of
  faults. No two clients are granted the same lock at once, and after the faults stop, all leases expire.
protocol: lock_service
nodes: [S, A, B, C]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients:
  count: 5
  think: 50ms
  timeout: 2s
  retry: 100ms
  until: 6s             # clients stop before the faults do, so leases must expire without their help
  mix: { update: 40%, acquire: 25%, release: 20%, write: 15% }
swarm:
  keep_each: 50%
  node_count: [2, 4, 5, 6]
  network: { latency: 1ms..50ms, loss: 0%..20%, duplicate: 0%..10%, reorder: 0%..30% }
  disk: { fsync: 0ms..20ms, lose_unsynced: 0%..100%, torn_write: 0%..50% }
  clock: { skew: 0ms..500ms, drift: 0ppm..200ppm }
  clients: { think: 20ms..200ms, keys: [2, 5, 20] }
  config: { lease: [200ms, 1s] }
  faults:
    partition:
      every: 500ms..4s
      lasting: 50ms..3s
      shape: [one_alone, halves, one_way, bridge, majorities_ring, random, flapping]
    crash:
      every: 300ms..4s
      lasting: 10ms..2s
      at_most: any
      aim: [any, minority, all, rolling]
      mid_step: 50%
    traps: { at: messages, count: 3, after: 0ms..50ms, lasting: 10ms..400ms }
    pause: { every: 500ms..4s, lasting: 10ms..1s, at_most: any }
    clock_stops: { every: 1s..5s, lasting: 10ms..1s, at_most: any }
    clog: { every: 1s..5s, lasting: 50ms..2s, swizzle: 50% }
    disk_fails: { every: 1s..5s, lasting: 1ms..500ms, at_most: any }
run: { chaos: 8s, calm: 9s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { unlocked: 8s }
  sometimes:
    - leader_deposed
    - locks_taken_over
    - held_twice
    - deadlock
    - waited_in_vain
    - lease_over
    - fenced
