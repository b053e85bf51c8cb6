about: >
  Five nodes elect a leader using randomised timeouts, and then two leaders in a row crash permanently. The remaining
  three nodes are a majority, so they elect a third leader, which has every acknowledged write.
protocol: raft
nodes: [node1, node2, node3, node4, node5]
config: { heartbeat: 50ms, election_timeout: 150ms..300ms }
network: { latency: 1ms..10ms }
disk: { fsync: 1ms }
clients: { count: 2, rate: 20/s, timeout: 1s }
faults:
  - { crash: leader, at: 2s }
  - { crash: leader, at: 4s }
run: { for: 9s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { stable_leader: 2s, same_log: 3s }
