about: >
  Swarm testing: each seed picks the load, the checkpoint interval, the kinds of faults and their rates. Acknowledged
  changes survive, and all requests are answered once the faults end.
protocol: write_ahead_log
nodes: [A]
config: { checkpoint_every: 10 }
network: { latency: 1ms..10ms }
disk: { fsync: 2ms, lose_unsynced: 50% }
clients:
  count: 4
  think: 50ms
  timeout: 1s
  until: 9s
  mix: { put: 50%, cas: 20%, delete: 10%, get: 20% }
swarm:
  keep_each: 50%
  config: { checkpoint_every: [1, 3, 30] }
  network: { latency: 1ms..100ms, loss: 0%..20%, reorder: 0%..30% }
  disk: { fsync: 0ms..20ms, lose_unsynced: 0%..100%, torn_write: 0%..50% }
  clients: { think: 5ms..200ms, keys: [1, 3, 10] }
  faults:
    crash: { every: 50ms..2s, lasting: 5ms..200ms, at_most: any, mid_step: 50% }
    pause: { every: 500ms..4s, lasting: 10ms..500ms, at_most: any }
    disk_fails: { every: 200ms..4s, lasting: 1ms..100ms, at_most: any }
    disk_full: { every: 500ms..4s, lasting: 10ms..500ms, at_most: any }
    disk_slow: { every: 500ms..4s, lasting: 100ms..1s, at_most: any, fsync: 20ms..200ms }
run: { chaos: 8s, calm: 4s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 3s }
  sometimes:
    - checkpoint_amid_changes
    - sync_failed
    - entry_replayed
    - entry_torn
    - entry_behind_a_gap
    - answered_again
