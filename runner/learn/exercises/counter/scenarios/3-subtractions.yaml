about: Clients now subtract as well. Is the larger total still the newer one?
protocol: maelstrom
nodes: [n0, n1, n2]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { count: 3, think: 30ms..300ms, until: 1500ms, mix: { add: 1, subtract: 1 } }
script:
  - { at: 2700ms, through: n0, do: count finally, expect: ok }
  - { at: 2700ms, through: n1, do: count finally, expect: ok }
  - { at: 2700ms, through: n2, do: count finally, expect: ok }
run: { for: 2800ms, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [well_formed, right_sum]
