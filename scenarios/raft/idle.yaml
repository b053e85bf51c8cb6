about: >
  No client sends any request, so after a leader is elected there are only heartbeats and their replies. A cluster
  that sends more than that violates no_runaway.
protocol: raft
nodes: [A, B, C]
config: { heartbeat: 100ms, election_timeout: 300ms..600ms }
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
run: { for: 60s, seeds: 0..1_000 }
limits: { events: 3_200 }         # ten times a second: a timer, two heartbeats and two replies
expect:
  always: [all, not linearizable]
  eventually: { stable_leader: 5s }
  sometimes: [leader_elected]
