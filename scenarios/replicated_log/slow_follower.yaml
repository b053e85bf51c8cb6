about: >
  For four seconds, each sync on C's disk takes up to a second. Producers wait for all in-sync replicas, so C slows
  them down until it has lagged for 500 ms and is removed. When its disk is fast again, C catches up and rejoins.
protocol: replicated_log
nodes: [K, A, B, C]
config: { session_timeout: 3s }         # C is slow, not down
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { count: 3, rate: 50/s, timeout: 2s, until: 9s, mix: { produce: 80%, consume: 20% } }
faults:
  - disk_slow: C
    fsync: 700ms..1s
    at: 2s
    until: 6s
run: { for: 11s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 2s, stable_leader: 1s, same_log: 5s, all_in_sync: 3s }
  often: { follower_left: 100%, follower_joined: 100% }
