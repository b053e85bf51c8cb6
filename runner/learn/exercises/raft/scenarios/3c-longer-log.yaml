about: >-
  A former leader has a long, uncommitted log, and requests a vote from a node with a
  shorter but newer log. The scenario stops clocks to control which node times out.
  Which log is more up to date?
protocol: maelstrom
nodes: [n0, n1, n2]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
config: { state: { never_falls: [term], agreement: [vote, committed], converged: [commit_index] } }
clients: { timeout: 250ms }
script:
  - { at: 1100ms, through: n0, do: write 0 1 }
  - { at: 1400ms, through: n0, do: write 0 2 }
  - { at: 1700ms, through: n0, do: write 0 3 }
  - { at: 1900ms, through: n2, do: write 0 4 }
  - { at: 6s, through: n0, do: read 0, expect: ok }
faults:
  - { clock_stops: n1, at: 0ms, until: 3s }
  - { clock_stops: n2, at: 0ms, until: 1s }
  - { partition: "n0 | n1,n2", at: 1s, until: 2200ms }
  - { partition: "n0,n1 | n2", at: 2200ms, until: 6300ms }
run: { for: 6300ms, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [well_formed, one_leader_per_term, never_falls, agreement, linearizable]
