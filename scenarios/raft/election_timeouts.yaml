about: >
  Measures how long five servers take to elect a leader, depending on the spread of their election timeouts (Ongaro
  and Ousterhout 2014, figure 16). With almost no spread, they all become candidates at once and none wins. A few
  milliseconds of spread are enough to make that rare.
protocol: raft
nodes: 5
config: { heartbeat: 50ms, election_timeout: 150ms..300ms }
network: { latency: 5ms..10ms }
matrix:
  config.election_timeout: [150ms..151ms, 150ms..155ms, 150ms..175ms, 150ms..200ms, 150ms..300ms]
measure: [leader_elected, split_vote]
run: { for: 60s, until: leader_elected, seeds: 0..1_000 }
expect:
  always: [all, not linearizable]
  measured: { leader_elected: 80%..100% }
