about: >
  B is down for maintenance when its rack loses power. Two faults now keep it down, so it restarts when the second one
  ends, not together with C.
protocol: raft
nodes: [A, B, C, D, E]
groups: { rack: [B, C] }
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { count: 2, rate: 20/s, timeout: 1s }
faults:
  - { crash: B, at: 2s, until: 6s }
  - { crash: rack, at: 3s, until: 4s, allow_overlap: true }      # whether or not a node is up
run: { for: 12s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 2s, stable_leader: 2s, same_log: 3s }
  sometimes: [leader_elected]
