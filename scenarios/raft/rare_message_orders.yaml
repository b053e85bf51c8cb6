about: >
  Messages arrive in unusual orders, although no node fails and no message is lost. Each seed picks priorities that
  decide whose messages arrive first and whose last. Three times, a node or a link falls behind all the others, and
  its messages arrive so late that they belong to an earlier term.
protocol: raft
nodes: [A, B, C]
config: { heartbeat: 50ms, election_timeout: 150ms..300ms }
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { count: 3, think: 100ms, timeout: 1s, until: 9s, mix: { put: 50%, get: 50% } }
swarm:
  enable_chance: 100%
  node_count: [3, 5]
  priorities: { latency: 1ms..400ms, changes: 3 }
run: { chaos: 8s, calm: 4s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 3s, same_log: 3s }
  sometimes: [leader_deposed, stale_vote, late_append, log_truncated]
