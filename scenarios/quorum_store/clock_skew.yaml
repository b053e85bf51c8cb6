about: >
  Clocks are wrong by up to half a second, which has no effect. A new version is higher than any that a quorum has,
  and does not depend on a clock. If the latest timestamp won instead, a write through a node whose clock is behind
  would be acknowledged but never read.
protocol: quorum_store
nodes: [A, B, C]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clock: { skew: 0ms..500ms }
clients: { count: 3, rate: 50/s, timeout: 1s, from: 1s, mix: { put: 50%, get: 50% } }
run: { for: 6s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 1s }
