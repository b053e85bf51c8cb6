about: >
  Messages are duplicated, and each node is cut off from the others. Do two replies always come from two acceptors?
protocol: maelstrom
nodes: [n0, n1, n2]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { count: 3, think: 1ms..30ms, timeout: 2s, until: 300ms, mix: { propose: 1 } }
faults:
  - { link: all, duplicate: 80%, at: 0ms, until: 700ms }
  - { partition: "n0 | n1 | n2", at: 0ms, until: 700ms }
run: { for: 2s, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [well_formed, one_value_chosen]
