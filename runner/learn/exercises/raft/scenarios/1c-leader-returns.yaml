about: >-
  The leader is cut off, and reconnects after the others have elected a new leader. How
  does it find out?
protocol: maelstrom
nodes: [n0, n1, n2]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
config: { state: { never_falls: [term], agreement: [vote, committed], converged: [commit_index] } }
faults:
  - { partition: leader | rest, at: 1s, until: 2200ms }
run: { for: 5s, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [one_leader_per_term, never_falls, agreement]
  eventually: { stable_leader: 2s }
