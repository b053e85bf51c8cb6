about: >
  Each fault lasts until another entry in the schedule ends it: a crashed node is restarted, a paused node is resumed,
  and a partition is healed. Until then the cluster has no majority and acknowledges nothing.
protocol: raft
nodes: [A, B, C]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { count: 2, rate: 20/s, timeout: 1s }
script:
  - { at: 3500ms, through: A, do: put k8 1, expect: not_ok }      # B is down, C is paused
  - { at: 9500ms, through: A, do: put k9 1, expect: not_ok }      # no node can reach any other
faults:
  - { crash: B, at: 2s }
  - { pause: C, at: 3s }
  - { restart: B, at: 5s }
  - { resume: C, at: 6s }
  - { partition: A | B | C, at: 8s }
  - { cut: A -> B, at: 9s }
  - { heal: all, at: 11s }
run: { for: 16s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 3s, stable_leader: 3s, same_log: 3s }
  sometimes: [leader_deposed]
