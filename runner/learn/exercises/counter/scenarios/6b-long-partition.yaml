about: >-
  One node is cut off for ten seconds, and the last addition happens long before the
  partition heals. Is it ever safe for a node to stop sending its state to the others?
protocol: maelstrom
nodes: [n0, n1, n2]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { count: 3, think: 30ms..300ms, until: 1s, mix: { add: 1 } }
script:
  - { at: 11200ms, through: n0, do: count finally, expect: ok }
  - { at: 11200ms, through: n1, do: count finally, expect: ok }
  - { at: 11200ms, through: n2, do: count finally, expect: ok }
faults:
  - { partition: "n0,n1 | n2", at: 100ms, until: 10100ms }
run: { for: 11300ms, seeds: 0..3 }
limits: { events: 20_000 }
expect:
  always: [well_formed, right_sum]
