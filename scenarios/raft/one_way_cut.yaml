about: >
  Some links work in one direction only. First, A receives messages but its own are lost, so it is deposed if it is
  leader. Then B can send but not receive. Finally, C receives nothing from A.
protocol: raft
nodes: [A, B, C]
config: { heartbeat: 50ms, election_timeout: 150ms..300ms }
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { count: 3, rate: 50/s, timeout: 1s, mix: { put: 50%, get: 50% } }
script:
  # A's messages reach no other node, so it may accept requests but must not acknowledge them.
  - { at: 3s, through: A, do: put k11 1, expect: not_ok }
  - { at: 13s, through: C, do: put k12 2, expect: ok }
  - { at: 14s, through: A, do: get k12, expect: value 2 }
faults:
  - cut: A -> B,C,c1,c2,c3
    at: 2s
    until: 4s
  - cut: A,C -> B
    at: 6s
    until: 8s
  - cut: A -> C
    at: 10s
    until: 11s
run: { for: 16s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 2s, stable_leader: 2s, same_log: 3s }
  sometimes: [leader_deposed, vote_refused_log, log_truncated]
