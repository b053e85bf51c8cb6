about: >-
  In a cluster of five, a leader replicates entries to one follower, is deposed, loses
  those entries, and is elected again. Then the follower's old replies arrive. What does
  the leader really know about its followers' logs?
protocol: maelstrom
nodes: [n0, n1, n2, n3, n4]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
config: { state: { never_falls: [term], agreement: [vote, committed], converged: [commit_index] } }
clients: { timeout: 250ms }
script:
  - { at: 1050ms, through: n0, do: write 0 1 }
  - { at: 1350ms, through: n0, do: write 0 2 }
  - { at: 1650ms, through: n0, do: write 0 3 }
  - { at: 2300ms, through: n2, do: write 0 4 }
  - { at: 3450ms, through: n0, do: write 0 5 }
  - { at: 5800ms, through: n2, do: read 0, expect: ok }
faults:
  - { clock_stops: "n1,n3,n4", at: 0ms, until: 6100ms }
  - { clock_stops: n2, at: 0ms, until: 1s }
  - { partition: "n0,n1 | n2,n3,n4", at: 1s, until: 2200ms }
  - { clog: n1 -> n0, at: 1600ms, until: 3410ms }
  - { partition: "n0,n2,n3,n4 | n1", at: 2200ms, until: 3400ms }
  - { clock_stops: n2, at: 2600ms, until: 3600ms }
  - { partition: "n0,n3 | n1,n2,n4", at: 3420ms, until: 6100ms }
run: { for: 6100ms, seeds: 0..10 }
limits: { events: 20_000 }
expect:
  always: [well_formed, one_leader_per_term, never_falls, agreement, linearizable]
