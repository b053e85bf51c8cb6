about: >
  Messages are duplicated, and five nodes are partitioned in pairs. Do three replies always come from three
  acceptors?
protocol: maelstrom
nodes: [n0, n1, n2, n3, n4]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { count: 4, think: 1ms..30ms, timeout: 2s, until: 50ms, mix: { propose: 1 } }
faults:
  - { link: all, duplicate: 80%, at: 0ms, until: 700ms }
  - { partition: "n0,n1 | n2,n3 | n4", at: 0ms, until: 700ms }
run: { for: 2s, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [well_formed, one_value_chosen]
