about: >
  A follower can send messages but stops receiving them. It hears from no leader and starts a ballot, which
  deposes the leader once. It then keeps retrying that same ballot, which is too low to disturb the next leader.
# Fails with --set config.flaw=disruptive_candidate.
protocol: multi_paxos
nodes: [A, B, C]
config: { heartbeat: 50ms, election_timeout: 150ms..300ms }
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { count: 3, rate: 30/s, timeout: 1s }
faults:
  - cut: rest -> follower
    at: 2s
run: { for: 7s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 2s }
  sometimes: [ballot_repeated]
