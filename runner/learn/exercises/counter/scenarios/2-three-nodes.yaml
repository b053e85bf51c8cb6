about: >-
  Clients send additions to three nodes over a reliable network. How does each node
  learn about the other nodes' additions?
protocol: maelstrom
nodes: [n0, n1, n2]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { count: 3, think: 30ms..300ms, until: 700ms, mix: { add: 1 } }
script:
  - { at: 1800ms, through: n0, do: count finally, expect: ok }
  - { at: 1800ms, through: n1, do: count finally, expect: ok }
  - { at: 1800ms, through: n2, do: count finally, expect: ok }
run: { for: 1900ms, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [well_formed, right_sum]
