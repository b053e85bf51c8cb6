about: >
  The safe way to replace a disk: C is removed from the cluster, restarts with an empty disk, and is added again. The
  leader forgets what C had acknowledged before, and sends it the whole log.
protocol: raft
nodes: [A, B, C]
config: { pre_vote: true }
network: { latency: 1ms..5ms }
clients: { count: 1, rate: 10/s, timeout: 2s, until: 7s }
script:
  - { at: 2500ms, through: A, do: remove C, expect: ok }
  - { at: 5s, through: A, do: add C, expect: ok }
faults:
  - { crash: C, at: 2s, until: 4s }
  - { disk_wipe: C, at: 3500ms }
run: { for: 8s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { same_log: 4s }
