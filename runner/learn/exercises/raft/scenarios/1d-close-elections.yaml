about: >-
  Messages take almost as long as an election timeout, so candidates compete. How many
  votes may a node cast, and which election does a delayed vote belong to?
protocol: maelstrom
nodes: [n0, n1, n2]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
config: { state: { never_falls: [term], agreement: [vote, committed], converged: [commit_index] } }
faults:
  - { link: all, latency: 50ms..700ms, at: 0ms, until: 5s }
run: { for: 5s, seeds: 0..40 }
limits: { events: 20_000 }
expect:
  always: [one_leader_per_term, never_falls, agreement]
