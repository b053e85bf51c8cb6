about: >
  Swarm testing: each seed picks the number of brokers, the load, the kinds of faults and their rates. The controller
  fails too. Acknowledged records survive, and once the faults end all replicas are in sync again.
protocol: replicated_log
nodes: [K, A, B, C]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { count: 3, think: 100ms, timeout: 1s, until: 13s, mix: { produce: 60%, consume: 40% } }
swarm:
  keep_each: 50%
  node_count: [3, 4, 6]
  network: { latency: 1ms..100ms, loss: 0%..20%, duplicate: 0%..10%, reorder: 0%..30% }
  disk: { fsync: 0ms..20ms }
  clock: { drift: 0ppm..200ppm }
  clients: { think: 10ms..500ms }
  config:
    min_insync_replicas: [1, 2]
    session_timeout: [200ms, 800ms]
    replica_lag: [200ms, 500ms, 2s]
    fetch_wait: [20ms, 100ms]
  faults:
    partition: { every: 500ms..4s, lasting: 50ms..3s, shape: [one_alone, halves, one_way, bridge, random] }
    crash:
      every: 300ms..4s
      lasting: 10ms..2s
      at_most: any
      aim: [any, all, rolling]
      mid_step: 50%
    traps: { at: [leader, messages], count: 3, after: 0ms..50ms, lasting: 10ms..400ms }
    pause: { every: 500ms..4s, lasting: 10ms..1s, at_most: any }
    disk_slow: { every: 1s..5s, lasting: 100ms..1s, at_most: any, fsync: 20ms..200ms }
run: { chaos: 10s, calm: 6s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 4s, stable_leader: 4s, same_log: 5s, all_in_sync: 4s }
  sometimes:
    - took_over
    - leader_deposed
    - follower_left
    - follower_joined
    - truncated
    - unknown_epoch
    - old_fetch
    - late_answer
    - no_in_sync_replica
    - too_few_in_sync
    - asked_again
