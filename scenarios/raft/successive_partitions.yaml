about: >
  The network is partitioned, and then partitioned differently before the new leader has replicated much. The old
  leader, which has a long log that no other node has, meets nodes that followed the new one. The log whose last entry
  has the later term wins, not the longer log.
protocol: raft
nodes: [A, B, C, D, E]
config: { heartbeat: 50ms, election_timeout: 150ms..300ms }
network: { latency: 1ms..5ms }
disk: { fsync: 1ms }
clients: { count: 12, think: 40ms..60ms, timeout: 1s, mix: { put: 60%, get: 20%, cas: 20% } }
faults:
  - { partition: "A,B | C,D,E", at: 1s, until: 1300ms }
  - { partition: "A,B,C | D,E", at: 1300ms, until: 2s }
  - { partition: "C,D | E,A,B", at: 3s, until: 3300ms }
  - { partition: "C,D,E | A,B", at: 3300ms, until: 4s }
  - { partition: "E,A | B,C,D", at: 5s, until: 5300ms }
  - { partition: "E,A,B | C,D", at: 5300ms, until: 6s }
run: { for: 10s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 2s, stable_leader: 2s, same_log: 3s }
  sometimes: [vote_refused_longer_log, vote_refused_log, log_truncated, leader_deposed, split_vote]
