about: >
  Four replicas execute transfers while node3 is Byzantine. First it is silent, then it sends different messages to
  different nodes, and finally it passes off messages signed by others as votes for something else. The transfer is
  executed every time.
protocol: pbft
nodes: [node0, node1, node2, node3]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
script:
  - { at: 100ms, through: node1, do: put x 100, expect: ok }
  - { at: 2500ms, through: node1, do: cas x 100 200, expect: ok }
  - { at: 4500ms, through: node1, do: cas x 200 300, expect: ok }
  - { at: 6s, through: node1, do: get x, expect: value 300 }
faults:
  - { byzantine: node3, how: mute, at: 0s, until: 2s }
  - { byzantine: node3, how: equivocate, at: 2s, until: 4s }
  - { byzantine: node3, how: relabels, at: 4s }
run: { for: 8s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 1s, same_log: 3s }
