about: One client proposes a value, and there are no faults.
protocol: maelstrom
nodes: [n0, n1, n2]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
script:
  - { at: 100ms, through: n0, do: propose 1 7, expect: value 7 }
  - { at: 300ms, through: n0, do: propose 2 8, expect: value 8 }
run: { for: 500ms, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [well_formed, one_value_chosen]
