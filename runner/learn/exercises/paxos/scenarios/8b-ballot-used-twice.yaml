about: >-
  A proposer crashes after one other acceptor has accepted its value, and then proposes
  a different value. Which ballot does it use?
protocol: maelstrom
nodes: [n0, n1, n2]
network: { latency: 20ms }
disk: { fsync: 100us }
clients: { count: 4, timeout: 2s }
script:
  - { at: 100ms, by: c1, do: propose 1 7 }
  - { at: 200ms, by: c4, do: propose 1 8 }
  - { at: 1550ms, by: c3, do: propose 1 9 }
  - { at: 3100ms, by: c1, do: propose 2 8 }
  - { at: 3200ms, by: c4, do: propose 2 7 }
  - { at: 4550ms, by: c3, do: propose 2 9 }
faults:
  - { partition: "n0,n2 | n1", at: 0ms, until: 190ms }
  - { crash: n0, at: 170ms, until: 190ms }
  - { partition: "n0,n1 | n2", at: 190ms, until: 1500ms }
  - { partition: "n0 | n1,n2", at: 1500ms, until: 3s }
  - { crash: n0, at: 2900ms, until: 2950ms }
  - { partition: "n0,n2 | n1", at: 3s, until: 3190ms }
  - { crash: n0, at: 3170ms, until: 3190ms }
  - { partition: "n0,n1 | n2", at: 3190ms, until: 4500ms }
  - { partition: "n0 | n1,n2", at: 4500ms, until: 6s }
run: { for: 6s, seeds: 0..10 }
limits: { events: 20_000 }
expect:
  always: [well_formed, one_value_chosen]
