about: >
  A can send messages but stops receiving them. The keeper (the node that manages membership) still hears from
  A, so A remains a member although no request reaches it. Each key has two other replicas, which form a quorum,
  so every request is answered.
# Fails with --set config.flaw=hints_count_towards_quorum.
protocol: dynamo
nodes: [K, A, B, C, D]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { count: 3, think: 100ms, timeout: 1s, retry: 100ms, keys: 10, mix: { put: 50%, get: 50% } }
faults:
  - cut: K,B,C,D -> A
    at: 1s
run: { for: 4s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 2s }
