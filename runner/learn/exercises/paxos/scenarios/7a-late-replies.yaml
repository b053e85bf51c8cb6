about: >-
  The replies to a proposer are delayed for several seconds while the other nodes choose
  a value. Which ballot does a delayed reply belong to?
protocol: maelstrom
nodes: [n0, n1, n2]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { timeout: 7s }
script:
  - { at: 100ms, through: n0, do: propose 1 7, expect: value 8 }
  - { at: 400ms, through: n1, do: propose 1 8, expect: value 8 }
faults:
  - { clog: n2 -> n0, at: 50ms, until: 3600ms }
  - { cut: n1 -> n0, at: 50ms, until: 7200ms }
  - { cut: "n0 -> n1,n2", at: 250ms, until: 3600ms }
run: { for: 7200ms, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [well_formed, one_value_chosen]
