about: >
  A deposed leader rejoins with uncommitted entries that no other node has. New leaders resend all entries that they
  do not know to be committed, one per message. So the first messages that the old leader receives after the partition
  contain entries that it already has, with a commit index beyond them. The entries that follow in its log are its
  own, and it must not commit them.
protocol: raft
nodes: [A, B, C]
config:
  heartbeat: 50ms
  election_timeout: 150ms..300ms
  max_batch: 1
  resend: uncommitted
network: { latency: 1ms..15ms }
disk: { fsync: 1ms }
clients: { count: 4, think: 5ms..40ms, timeout: 300ms, retry: 60ms, until: 9s, mix: { put: 80%, get: 20% } }
faults:
  - partition: it | rest
    when: { role: leader, chance: 80%, after: 20ms..400ms, until: 8s }
    lasting: 250ms..900ms
run: { for: 12s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 2s, stable_leader: 2s, same_log: 3s }
  sometimes: [commit_beyond_message, leader_deposed, log_truncated]
