about: >-
  A leader replicates an entry from its earlier term to a majority. Then a node with a
  different entry at that index legitimately wins an election. The scenario stops clocks
  to control which node times out. When is an entry from an earlier term committed?
protocol: maelstrom
nodes: [n0, n1, n2]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
config: { state: { never_falls: [term], agreement: [vote, committed], converged: [commit_index] } }
clients: { timeout: 200ms }
script:
  - { at: 1100ms, through: n0, do: write 0 1 }
  - { at: 1900ms, through: n2, do: write 0 2 }
  - { at: 6500ms, through: n2, do: write 0 3, expect: ok }
  - { at: 6700ms, through: n2, do: read 0 }
faults:
  - { clock_stops: n1, at: 0ms, until: 4400ms }
  - { clock_stops: n2, at: 0ms, until: 1s }
  - { partition: "n0 | n1,n2", at: 1s, until: 1800ms }
  - { partition: "n0 | n1 | n2", at: 1800ms, until: 2200ms }
  - { partition: "n0,n1 | n2", at: 2200ms, until: 3600ms }
  - { partition: "n0 | n1,n2", at: 3600ms, until: 6900ms }
run: { for: 6900ms, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [well_formed, one_leader_per_term, never_falls, agreement, linearizable]
