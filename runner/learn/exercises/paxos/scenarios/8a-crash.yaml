about: >-
  All nodes crash after a value is chosen, and then a different value is proposed. Does
  an acceptor remember the value that it accepted?
protocol: maelstrom
nodes: [n0, n1, n2]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { timeout: 3s }
script:
  - { at: 100ms, through: n2, do: propose 1 7, expect: value 7 }
  - { at: 700ms, through: n0, do: propose 1 8, expect: value 7 }
faults:
  - { crash: "n0,n1,n2", at: 600ms, until: 610ms }
run: { for: 3800ms, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [well_formed, one_value_chosen]
