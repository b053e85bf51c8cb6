about: >
  Each node in turn is partitioned from the others while clients can still reach it. A partitioned leader does not
  know that a successor has been elected. Its state may be stale, so it must not answer reads unless a majority
  confirms its leadership.
protocol: raft
nodes: [A, B, C]
config: { heartbeat: 50ms, election_timeout: 150ms..300ms, reads: read_index }
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
# Each client waits for its reply, so few requests overlap and the history can be checked.
clients: { count: 5, rate: 100/s, queue: true, timeout: 1s, keys: 2, mix: { put: 50%, get: 50% } }
faults:
  - { partition: "A | B,C", at: 1s, until: 2s }
  - { partition: "B | A,C", at: 3s, until: 4s }
  - { partition: "C | A,B", at: 5s, until: 6s }
  - { partition: "A | B,C", at: 7s, until: 8s }
  - { partition: "B | A,C", at: 9s, until: 10s }
  - { partition: "C | A,B", at: 11s, until: 12s }
run: { for: 16s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 2s, stable_leader: 2s, same_log: 3s }
  sometimes: [read_confirmed, leader_deposed]
