about: >-
  An acceptor misses a Prepare, accepts that ballot's value, and then receives a delayed
  Accept for a lower ballot. Does accepting a ballot also count as a promise?
protocol: maelstrom
nodes: [n0, n1, n2]
network: { latency: 20ms }
disk: { fsync: 100us }
clients: { count: 2, timeout: 3s }
script:
  - { at: 90ms, by: c1, do: propose 1 7 }
  - { at: 95ms, by: c2, do: propose 1 8 }
faults:
  - { cut: n1 -> n2, at: 0ms, until: 150ms }
  - { cut: n1 -> n0, at: 145ms, until: 3s }
  - { clog: n0 -> n2, at: 140ms, until: 260ms }
  - { cut: n1 -> n2, at: 190ms, until: 3s }
run: { for: 3s, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [well_formed, one_value_chosen]
