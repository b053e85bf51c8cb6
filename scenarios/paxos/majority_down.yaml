about: >
  Three of five acceptors are down, so no value can be chosen. The other two promise, but they are not a majority.
  When a third acceptor comes back, the next proposal succeeds, although two are still down.
protocol: paxos
nodes: [node0, node1, node2, node3, node4]
network: { latency: 1ms..10ms }
disk: { fsync: 1ms }
script:
  - { at: 10ms, through: node1, do: propose 1, expect: no_reply }
  - { at: 3s, through: node2, do: propose 2, expect: ok }
faults:
  - { crash: "node0,node3,node4", at: 0s }
  - { restart: node0, at: 2s }
run: { for: 5s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 1s, learned: 1s }
