about: The leader crashes permanently. When may a node vote again?
protocol: maelstrom
nodes: [n0, n1, n2]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
config: { state: { never_falls: [term], agreement: [vote, committed], converged: [commit_index] } }
faults:
  - { crash: leader, at: 1200ms }
run: { for: 4500ms, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [one_leader_per_term, never_falls, agreement]
  eventually: { stable_leader: 2s }
