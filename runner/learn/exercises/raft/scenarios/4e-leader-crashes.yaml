about: >-
  A leader commits an entry with one follower, crashes, and then forms a majority with
  the other follower. Was the leader's own copy on disk?
protocol: maelstrom
nodes: [n0, n1, n2]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
config: { state: { never_falls: [term], agreement: [vote, committed], converged: [commit_index] } }
clients: { timeout: 300ms }
script:
  - { at: 1100ms, through: n0, do: write 0 1 }
  - { at: 3400ms, through: n0, do: read 0, expect: ok }
faults:
  - { clock_stops: "n1,n2", at: 0ms, until: 1s }
  - { partition: "n0,n1 | n2", at: 1050ms, until: 1250ms }
  - { crash: n0, at: 1250ms, until: 1260ms }
  - { partition: "n0,n2 | n1", at: 1250ms, until: 3800ms }
run: { for: 3800ms, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [well_formed, one_leader_per_term, never_falls, agreement, linearizable]
