# Runs with many kinds of faults, for the unit tests of sim-run and sim-view, which rely on particular seeds.
protocol: raft
nodes: [A, B, C]
config:
  heartbeat: 50ms
  election_timeout: 150ms..300ms
  pre_vote: true
  reads: lease
  max_clock_drift: 200ppm
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients:
  count: 4
  think: 40ms..120ms
  timeout: 1s
  until: 17s            # no transfers or removals after the faults end
  mix: { put: 38%, get: 38%, cas: 10%, delete: 5%, transfer: 3%, add: 3%, remove: 3% }
swarm:
  enable_chance: 50%
  node_count: [3, 4, 5, 7]
  network: { latency: 1ms..100ms, loss: 0%..20%, duplicate: 0%..10%, reorder: 0%..30% }
  disk: { fsync: 0ms..20ms, torn_write: 0%..50%, lose_unsynced: 0%..100% }
  config: { max_batch: [8, 1_000], snapshot_after: [1, 50], pipeline: [1, 8], disk: parallel }
  clock: { skew: 0ms..500ms, drift: 0ppm..200ppm }
  clients: { think: 20ms..200ms, keys: [1, 10], mix: some }
  faults:
    partition: { every: 500ms..4s, lasting: 50ms..3s, shape: [one_alone, halves, one_way, bridge] }
    crash: { every: 300ms..4s, lasting: 10ms..2s, at_most: any, mid_step: 50% }
    triggered: { at: [leader, messages], count: 3, after: 0ms..150ms, lasting: 50ms..400ms }
    pause: { every: 500ms..4s, lasting: 10ms..1s, at_most: minority }
    disk_fails: { every: 1s..5s, lasting: 1ms..500ms, at_most: any }
    disk_slow: { every: 1s..5s, lasting: 100ms..2s, at_most: any, fsync: 20ms..200ms }
    buggify: all
run: { chaos: 15s, calm: 8s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { same_log: 7s }
  sometimes:
    - leader_deposed
    - log_truncated
    - old_term_entry_committed
    - vote_request_ignored
    - pre_vote_refused
    - timeout_now_received
    - transfer_aborted
    - members_changed
    - learner_caught_up
    - reconfiguration_deferred
    - reconfiguration_reverted
    - removed_leader_resigned
    - check_quorum_failed
    - read_by_lease
    - read_confirmed
