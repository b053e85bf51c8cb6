about: >
  Messages take as long as elections do, so votes arrive after their election is over. A vote counts only in the term
  in which it was granted.
protocol: raft
nodes: [A, B, C]
config: { heartbeat: 50ms, election_timeout: 150ms..300ms }
network: { latency: 1ms..250ms }
disk: { fsync: 1ms }
clients: { count: 2, rate: 10/s, timeout: 2s, mix: { put: 50%, get: 50% } }
run: { for: 30s, seeds: 0..1_000 }
expect:
  always: all
  sometimes: [leader_elected, leader_deposed, split_vote, vote_refused_log]
