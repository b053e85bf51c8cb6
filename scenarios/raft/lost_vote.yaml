about: >
  Nodes crash and restart within milliseconds, some in the middle of a step, so that a voter can restart
  within one election. It must remember its vote.
protocol: raft
nodes: [A, B, C]
config: { heartbeat: 50ms, election_timeout: 150ms..300ms }
network: { latency: 1ms..60ms }
disk: { fsync: 2ms }
clients: { count: 2, rate: 10/s, timeout: 1s, mix: { put: 50%, get: 50% } }
swarm:
  enable_chance: 90%
  faults:
    partition: { every: 200ms..800ms, lasting: 100ms..600ms, shape: [one_alone, one_way] }
    crash: { every: 20ms..150ms, lasting: 1ms..15ms, at_most: any, mid_step: 50% }
run: { chaos: 15s, calm: 5s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 3s, stable_leader: 3s, same_log: 4s }
  sometimes: [split_vote, leader_elected]
