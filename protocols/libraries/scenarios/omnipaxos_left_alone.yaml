about: >
  Shows a liveness bug in omnipaxos 0.2.4 that leaves one node behind. The leader crashes, and E becomes a candidate. E
  then crashes too, after it has persisted its promise to itself but before any other node has seen its ballot. The
  others elect C with a lower ballot. E ignores C forever, and C has no reason to raise its ballot, so E is running but
  never rejoins the cluster.
protocol: omnipaxos
nodes: [A, B, C, D, E]
config: { heartbeat: 50ms, election_timeout: 300ms }
network: { latency: 1ms }
disk: { fsync: 2ms }
clients: { count: 2, rate: 20/s, timeout: 1s, until: 8s }
faults:
  - { crash: D, at: 2s }
schedule:
  - crash: E
    when: { step: Tick#270, after_effect: 5 }
    lasting: 200ms
run: { for: 12s, seeds: 0..100 }
expect:
  always: all
  eventually: { reply: 4s, stable_leader: 4s, same_log: 4s }
  violated: [stable_leader]
