about: >
  The leader can still send but no longer receives anything. The controller still gets its heartbeats and keeps it as
  leader, so no further request is answered.
protocol: replicated_log
nodes: [K, A, B, C]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { count: 3, rate: 50/s, timeout: 1s }
faults:
  - cut: rest -> leader
    at: 3s
run: { for: 10s, seeds: 0..1_000 }
expect:
  eventually: { reply: 4s }
  violated: [reply]
