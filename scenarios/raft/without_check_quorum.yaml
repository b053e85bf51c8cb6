about: >
  In Raft as the paper describes it, a leader that can send but not receive blocks the cluster. It never steps down by
  itself, and its heartbeats still arrive, so no follower starts an election and no further request is answered. The
  fault is the same as in `leader_cannot_receive`.
protocol: raft
nodes: [A, B, C]
config: { heartbeat: 50ms, election_timeout: 150ms..300ms }
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { count: 3, rate: 50/s, timeout: 1s }
faults:
  - cut: rest -> leader
    at: 3s
run: { for: 10s, seeds: 0..1_000 }
expect:
  eventually: { reply: 4s }
  violated: [reply]
