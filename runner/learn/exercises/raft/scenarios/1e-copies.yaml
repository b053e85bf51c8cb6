about: >
  Five nodes are partitioned in pairs, and messages are duplicated. Do two votes always come from two nodes?
protocol: maelstrom
nodes: [n0, n1, n2, n3, n4]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
config: { state: { never_falls: [term], agreement: [vote, committed], converged: [commit_index] } }
faults:
  - { link: all, duplicate: 80%, at: 0ms, until: 1500ms }
  - { partition: "n0,n1 | n2,n3 | n4", at: 0ms, until: 1500ms }
run: { for: 1500ms, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [one_leader_per_term, never_falls, agreement]
