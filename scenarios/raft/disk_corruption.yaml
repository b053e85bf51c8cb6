about: >
  B's disk is corrupted while C is partitioned, and B restarts. It no longer knows its vote, or which entries were
  committed only because it had them, so it refuses to start. A and C carry on.
protocol: raft
nodes: [A, B, C]
config: { heartbeat: 50ms, election_timeout: 150ms..300ms }
network: { latency: 1ms..10ms }
disk: { fsync: 1ms..3ms, torn_write: 50% }
clients: { count: 3, rate: 60/s, timeout: 1s, until: 8s, mix: { put: 60%, get: 40% } }
faults:
  - { partition: "A,B | C", at: 2s, until: 4s }
  - { disk_corruption: B, place: 90%, at: 3900ms }
  - { disk_corruption: B, place: 98%, at: 3950ms }
  - { disk_corruption: B, place: 100%, at: 3990ms }
  - { crash: B, at: 4s, until: 4050ms }
  - { crash: A, at: 4s, until: 6s }
run: { for: 10s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 2s, stable_leader: 2s, same_log: 3s }
  sometimes: [corrupt_disk, leader_deposed]
