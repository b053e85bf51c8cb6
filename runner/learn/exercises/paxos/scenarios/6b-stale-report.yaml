about: >-
  A proposer has accepted the chosen value without knowing that it was chosen, and the
  other acceptor in its majority reports an older value. Does the order of the reports
  matter?
protocol: maelstrom
nodes: [n0, n1, n2]
network: { latency: 20ms }
disk: { fsync: 100us }
clients: { count: 3, timeout: 3s }
script:
  - { at: 100ms, by: c1, do: propose 1 7 }
  - { at: 400ms, by: c2, do: propose 1 8 }
  - { at: 700ms, by: c3, do: propose 1 9 }
faults:
  - { partition: "n0 | n1,n2", at: 175ms, until: 600ms }
  - { crash: n0, at: 200ms, until: 600ms }
  - { cut: "n1 -> n0,n2", at: 490ms, until: 3s }
  - { link: all, latency: 1ms..30ms, at: 600ms, until: 3s }
run: { for: 3s, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [well_formed, one_value_chosen]
