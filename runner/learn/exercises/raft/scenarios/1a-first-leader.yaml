about: >-
  Three nodes start at the same moment, and there are no faults. One must become the
  leader and stay the leader. What stops the others from starting an election?
protocol: maelstrom
nodes: [n0, n1, n2]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
config: { state: { never_falls: [term], agreement: [vote, committed], converged: [commit_index] } }
run: { for: 3s, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [one_leader_per_term, never_falls, agreement]
  eventually: { stable_leader: 2s }
