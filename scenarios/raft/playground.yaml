about: >
  A quiet five-node Raft cluster without faults, and the place to start with `sim play`. The network and the timers are
  slow enough to watch. Crash the leader, partition the cluster or fire an election timer, and see how Raft recovers.
protocol: raft
nodes: [A, B, C, D, E]
config: { heartbeat: 100ms, election_timeout: 300ms..600ms }
network: { latency: 15ms..25ms }
disk: { fsync: 2ms }
clients: { count: 2, rate: 10/s, timeout: 2s, mix: { put: 100% } }
run: { for: 12s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 3s, stable_leader: 3s, same_log: 3s }
