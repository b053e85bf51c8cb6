about: >-
  A node that has missed entries reconnects with a high term just as the leader is cut
  off. Should it be able to win the election?
protocol: maelstrom
nodes: [n0, n1, n2]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
config: { state: { never_falls: [term], agreement: [vote, committed], converged: [commit_index] } }
clients: { count: 3, think: 50ms..300ms, keys: 1, timeout: 300ms, from: 1s, until: 3s, mix: { read: 1, overwrite: 1 } }
script:
  - { at: 5500ms, through: n0, do: read 0 }
faults:
  - { partition: follower | rest, at: 1s, until: 2s }
  - { partition: leader | rest, at: 1990ms, until: 3500ms }
run: { for: 5800ms, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [well_formed, one_leader_per_term, never_falls, agreement, linearizable]
