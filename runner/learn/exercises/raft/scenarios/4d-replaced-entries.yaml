about: >-
  A former leader replaces its entry with the new leader's, acknowledges it, and
  crashes. It then forms a majority with a node that lacks the entry. Is the log saved
  even when its length does not change?
protocol: maelstrom
nodes: [n0, n1, n2]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
config: { state: { never_falls: [term], agreement: [vote, committed], converged: [commit_index] } }
clients: { timeout: 300ms }
script:
  - { at: 1100ms, through: n0, do: write 0 1 }
  - { at: 2s, through: n2, do: write 0 3 }
  - { at: 4600ms, through: n0, do: read 0, expect: ok }
faults:
  - { clock_stops: n1, at: 0ms, until: 2400ms }
  - { clock_stops: n2, at: 0ms, until: 1s }
  - { partition: "n0 | n1,n2", at: 1s, until: 1900ms }
  - { partition: "n0,n2 | n1", at: 1900ms, until: 2400ms }
  - { crash: n0, at: 2400ms, until: 2410ms }
  - { partition: "n0,n1 | n2", at: 2400ms, until: 5s }
run: { for: 5s, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [well_formed, one_leader_per_term, never_falls, agreement, linearizable]
