about: >-
  Two followers with slow disks crash while writing an entry, and later form a majority
  on their own. When is it safe for a follower to acknowledge an entry?
protocol: maelstrom
nodes: [n0, n1, n2]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
config: { state: { never_falls: [term], agreement: [vote, committed], converged: [commit_index] } }
clients: { timeout: 300ms }
script:
  - { at: 1100ms, through: n0, do: write 0 1 }
  - { at: 3400ms, through: n1, do: read 0, expect: ok }
faults:
  - { clock_stops: "n1,n2", at: 0ms, until: 1s }
  - { disk_slow: "n1,n2", fsync: 400ms, at: 1s, until: 1300ms }
  - { crash: "n1,n2", at: 1300ms, until: 1350ms }
  - { partition: "n0 | n1,n2", at: 1300ms, until: 3800ms }
run: { for: 3800ms, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [well_formed, one_leader_per_term, never_falls, agreement, linearizable]
