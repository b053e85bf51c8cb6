about: >
  Explores two elections among three nodes, with every possible message order and a crash at any step. The exhaustive
  search shows that no term has two leaders.
protocol: raft
nodes: [A, B, C]
config: { noop: false }
network: { latency: 1ms..100ms }
explore: { timers: { Election: 2 }, crashes: 1 }
run: { for: 1s, seeds: 0..1_000 }
expect:
  always: [one_leader_per_term, one_vote_per_term]
  sometimes: [leader_elected, split_vote]
