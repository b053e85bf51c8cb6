about: >-
  A follower misses some entries and must catch up. From which index does the leader
  resend?
protocol: maelstrom
nodes: [n0, n1, n2]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
config: { state: { never_falls: [term], agreement: [vote, committed], converged: [commit_index] } }
clients: { count: 3, think: 20ms..100ms, keys: 1, timeout: 300ms, from: 1400ms, until: 1700ms, mix: { read: 1, overwrite: 1 } }
script:
  - { at: 3700ms, through: n0, do: read 0 }
faults:
  - { partition: follower | rest, at: 1500ms, until: 1650ms }
run: { for: 6800ms, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [well_formed, one_leader_per_term, never_falls, agreement, linearizable]
  eventually: { stable_leader: 2s, converged: 3s }
