about: >-
  A client writes through one node and reads through another. How do followers learn
  that an entry is committed?
protocol: maelstrom
nodes: [n0, n1, n2]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
config: { state: { never_falls: [term], agreement: [vote, committed], converged: [commit_index] } }
script:
  - { at: 2s, through: n0, do: write 0 7, expect: ok }
  - { at: 2300ms, through: n1, do: read 0, expect: value 7 }
run: { for: 5400ms, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [well_formed, one_leader_per_term, never_falls, agreement, linearizable]
  eventually: { converged: 3s }
