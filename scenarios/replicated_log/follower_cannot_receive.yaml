about: >
  A follower can still send but no longer receives anything. The controller still gets its heartbeats, but the leader
  sees from its fetches that it is falling behind. It is removed from the in-sync replicas, and records are committed
  without it.
# Fails with --set config.flaw=never_shrinks_isr.
protocol: replicated_log
nodes: [K, A, B, C]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { count: 3, rate: 30/s, timeout: 4s }
faults:
  - cut: rest -> follower
    at: 1s
run: { for: 5s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 2s }
  sometimes: [follower_left]
