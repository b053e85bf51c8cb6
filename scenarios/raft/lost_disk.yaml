about: >
  Raft does not tolerate a lost disk. B's disk is replaced with an empty one while B is down, and B restarts under its
  old name. It has forgotten its vote, as well as entries that were committed only because it had them.
protocol: raft
nodes: [A, B, C]
config: { heartbeat: 50ms, election_timeout: 150ms..300ms }
network: { latency: 1ms..10ms }
disk: { fsync: 1ms..3ms }
clients: { count: 3, rate: 60/s, timeout: 1s, mix: { put: 60%, get: 40% } }
faults:
  - { partition: "A,B | C", at: 2s, until: 4s }
  - { crash: B, at: 3900ms, until: 4050ms }
  - { disk_wipe: B, at: 4s }
  - { crash: A, at: 4s, until: 6s }
run: { for: 8s, seeds: 0..1_000 }
expect: { violated: [leader_completeness] }
