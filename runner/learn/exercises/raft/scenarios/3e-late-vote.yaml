about: >-
  The first vote for a candidate arrives several seconds late, after the other nodes
  have committed entries without that candidate. Which election does the vote belong to?
protocol: maelstrom
nodes: [n0, n1, n2]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
config: { state: { never_falls: [term], agreement: [vote, committed], converged: [commit_index] } }
clients: { timeout: 200ms }
script:
  - { at: 2200ms, through: n2, do: write 0 1 }
  - { at: 3600ms, through: n0, do: write 0 2 }
faults:
  - { clock_stops: n1, at: 0ms, until: 4100ms }
  - { clock_stops: n2, at: 0ms, until: 650ms }
  - { clog: n1 -> n0, at: 0ms, until: 3500ms }
  - { cut: n0 -> n1, at: 650ms, until: 3500ms }
  - { partition: n0 | n2, at: 0ms, until: 4100ms }
run: { for: 4100ms, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [one_leader_per_term, never_falls, agreement]
