about: Three nodes, with lost, duplicated and reordered messages.
protocol: maelstrom
nodes: [n0, n1, n2]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { count: 3, think: 30ms..300ms, until: 1s, mix: { broadcast: 1 } }
script:
  - { at: 2500ms, through: n0, do: messages finally, expect: ok }
  - { at: 2500ms, through: n1, do: messages finally, expect: ok }
  - { at: 2500ms, through: n2, do: messages finally, expect: ok }
faults:
  - { link: "n0 -> n1,n2", latency: 1ms..400ms, loss: 30%, duplicate: 20%, at: 0ms, until: 1s }
  - { link: "n1 -> n0,n2", latency: 1ms..400ms, loss: 30%, duplicate: 20%, at: 0ms, until: 1s }
  - { link: "n2 -> n0,n1", latency: 1ms..400ms, loss: 30%, duplicate: 20%, at: 0ms, until: 1s }
run: { for: 2600ms, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [well_formed, all_delivered]
