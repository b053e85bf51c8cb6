about: >-
  Messages between the nodes are lost for one second. Which message should replace a
  lost one, and why is it never sent?
protocol: maelstrom
nodes: [n0, n1]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { count: 2, think: 30ms..300ms, until: 1s, mix: { broadcast: 1 } }
script:
  - { at: 2100ms, through: n0, do: messages finally, expect: ok }
  - { at: 2100ms, through: n1, do: messages finally, expect: ok }
faults:
  - { link: "n0 -> n1", loss: 40%, at: 0ms, until: 1s }
  - { link: "n1 -> n0", loss: 40%, at: 0ms, until: 1s }
run: { for: 2200ms, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [well_formed, all_delivered]
