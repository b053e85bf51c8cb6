about: A client writes through one node and then reads through every node.
protocol: maelstrom
nodes: [n0, n1, n2]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
script:
  - { at: 100ms, through: n0, do: read 0, expect: value 0 }
  - { at: 200ms, through: n0, do: write 0 7, expect: ok }
  - { at: 400ms, through: n2, do: read 0, expect: value 7 }
run: { for: 600ms, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [well_formed, linearizable]
