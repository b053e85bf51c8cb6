about: A single node handles additions and subtractions.
protocol: maelstrom
nodes: [n0]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { count: 1, think: 20ms..100ms, until: 500ms, mix: { add: 2, subtract: 1 } }
script:
  - { at: 1600ms, through: n0, do: count finally, expect: ok }
run: { for: 1700ms, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [well_formed, right_sum]
