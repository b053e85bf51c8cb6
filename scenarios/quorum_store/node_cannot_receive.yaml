about: >
  A can still send but no longer receives anything from other nodes. It keeps accepting requests but cannot serve any.
  The clients turn to the other two nodes, which form a quorum, and every request is answered.
# Fails with --set config.flaw=waits_for_all.
protocol: quorum_store
nodes: [A, B, C]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { count: 3, think: 100ms, timeout: 1s, retry: 100ms, mix: { put: 45%, get: 45%, delete: 10% } }
faults:
  - cut: B,C -> A
    at: 1s
run: { for: 4s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 1s }
