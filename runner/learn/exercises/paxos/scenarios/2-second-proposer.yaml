about: >-
  A value is chosen in the very first ballot, while one node is cut off. That node
  then proposes a different value. Is the first value reported to it, and does it
  act on that report?
protocol: maelstrom
nodes: [n0, n1, n2]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { timeout: 3s }
script:
  - { at: 100ms, through: n2, do: propose 1 7, expect: value 7 }
  - { at: 700ms, through: n0, do: propose 1 8, expect: value 7 }
faults:
  - { partition: "n0 | n1,n2", at: 50ms, until: 600ms }
  - { partition: "n0,n1 | n2", at: 600ms, until: 3900ms }
run: { for: 4s, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [well_formed, one_value_chosen]
