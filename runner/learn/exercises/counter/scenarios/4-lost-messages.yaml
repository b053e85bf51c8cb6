about: >-
  Half of the messages between nodes are lost, and near the end all of them are lost for
  a while. How does a node recover from a message that never arrived?
protocol: maelstrom
nodes: [n0, n1, n2]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { count: 3, think: 30ms..300ms, until: 1500ms, mix: { add: 2, subtract: 1 } }
script:
  - { at: 2700ms, through: n0, do: count finally, expect: ok }
  - { at: 2700ms, through: n1, do: count finally, expect: ok }
  - { at: 2700ms, through: n2, do: count finally, expect: ok }
faults:
  - { link: "n0 -> n1,n2", loss: 50%, at: 0ms, until: 1200ms }
  - { link: "n1 -> n0,n2", loss: 50%, at: 0ms, until: 1200ms }
  - { link: "n2 -> n0,n1", loss: 50%, at: 0ms, until: 1200ms }
  - { partition: n0 | n1 | n2, at: 1200ms, until: 1600ms }
run: { for: 2800ms, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [well_formed, right_sum]
