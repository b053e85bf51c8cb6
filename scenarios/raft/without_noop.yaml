about: >
  Leaders start without a no-op entry and requests are rare, so their first heartbeats are empty. A follower that
  still has entries from a deposed leader must acknowledge only those that the new leader asked about.
protocol: raft
nodes: [A, B, C]
config: { heartbeat: 50ms, election_timeout: 150ms..300ms, noop: false }
network: { latency: 1ms..40ms, loss: 20% }
disk: { fsync: 2ms }
clients: { count: 3, rate: 20/s, timeout: 1s, mix: { put: 50%, get: 50% } }
swarm:
  enable_chance: 100%
  faults:
    partition: { every: 300ms..1s, lasting: 200ms..800ms, shape: [one_alone] }
    crash: { every: 300ms..1s, lasting: 20ms..200ms, at_most: any, mid_step: 50% }
run: { chaos: 15s, calm: 5s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { same_log: 5s }
  sometimes: [leader_deposed, log_truncated, old_term_entry_committed]
