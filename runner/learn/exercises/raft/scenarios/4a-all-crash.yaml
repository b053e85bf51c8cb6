about: All nodes crash and restart. Which state must a node recover from disk?
protocol: maelstrom
nodes: [n0, n1, n2]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
config: { state: { never_falls: [term], agreement: [vote, committed], converged: [commit_index] } }
script:
  - { at: 2s, through: n0, do: write 0 7, expect: ok }
  - { at: 4500ms, through: n1, do: read 0, expect: value 7 }
faults:
  - { crash: "n0,n1,n2", at: 2300ms, until: 2400ms }
run: { for: 7600ms, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [well_formed, one_leader_per_term, never_falls, agreement, linearizable]
  eventually: { stable_leader: 2s, converged: 3s }
