about: >-
  Each new leader is cut off immediately and messages are delayed, so the logs diverge
  in many ways. Which entries may a follower commit, and which replies may a leader
  count?
protocol: maelstrom
nodes: [n0, n1, n2]
network: { latency: 5ms..40ms, reorder: 10% }
disk: { fsync: 2ms }
config: { state: { never_falls: [term], agreement: [vote, committed], converged: [commit_index] } }
clients: { count: 3, think: 50ms..400ms, keys: 1, timeout: 300ms, from: 300ms, until: 5s, mix: { read: 1, overwrite: 1 } }
faults:
  - { partition: it | rest, when: { role: leader, chance: 85%, after: 0ms..250ms, until: 5s }, lasting: 300ms..1200ms }
run: { for: 5s, seeds: 0..40 }
limits: { events: 20_000 }
expect:
  always: [one_leader_per_term, never_falls, agreement]
