about: >-
  Voters crash in the middle of close elections and restart immediately. Does a
  restarted node remember its vote?
protocol: maelstrom
nodes: [n0, n1, n2]
network: { latency: 1ms..10ms }
disk: { fsync: 20ms }
config: { state: { never_falls: [term], agreement: [vote, committed], converged: [commit_index] } }
faults:
  - { link: all, latency: 50ms..500ms, at: 0ms, until: 3s }
  - { crash: it, when: { message: message, chance: 25%, after: 0ms..20ms, times: 6, until: 3s }, lasting: 1ms }
run: { for: 3s, seeds: 0..40 }
limits: { events: 20_000 }
expect:
  always: [one_leader_per_term, never_falls, agreement]
