about: >
  Four nodes start out partitioned into two halves, A,B | C,D. Neither half is a majority, so no leader may be
  elected and no write may be acknowledged until the network heals.
# Fails with --set config.flaw=half_counts_as_majority.
protocol: multi_paxos
nodes: [A, B, C, D]
config: { heartbeat: 50ms, election_timeout: 150ms..300ms }
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { count: 3, rate: 30/s, timeout: 1s, mix: { put: 50%, get: 50% } }
script:
  - { at: 1s, through: A, do: put k11 1, expect: not_ok }
  - { at: 1s, through: C, do: put k12 2, expect: not_ok }
  - { at: 4s, through: A, do: put k13 3, expect: ok }
faults:
  - partition: A,B | C,D
    at: 0s
    until: 2s
run: { for: 6s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 2s, stable_leader: 2s, same_log: 3s }
  sometimes: [leader_elected]
