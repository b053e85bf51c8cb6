about: >-
  Messages between nodes are duplicated and reordered. Does the second copy of a message
  change anything?
protocol: maelstrom
nodes: [n0, n1, n2]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { count: 3, think: 30ms..300ms, until: 1500ms, mix: { add: 2, subtract: 1 } }
script:
  - { at: 3600ms, through: n0, do: count finally, expect: ok }
  - { at: 3600ms, through: n1, do: count finally, expect: ok }
  - { at: 3600ms, through: n2, do: count finally, expect: ok }
faults:
  - { link: "n0 -> n1,n2", latency: 1ms..900ms, duplicate: 50%, at: 0ms, until: 1600ms }
  - { link: "n1 -> n0,n2", latency: 1ms..900ms, duplicate: 50%, at: 0ms, until: 1600ms }
  - { link: "n2 -> n0,n1", latency: 1ms..900ms, duplicate: 50%, at: 0ms, until: 1600ms }
run: { for: 3700ms, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [well_formed, right_sum]
