about: >
  Both followers crash under load, and then the leader fails permanently. When the followers come back, neither
  is in sync. The one that dropped out last is eligible, so it becomes the leader, and it has every acknowledged
  record.
protocol: kraft
nodes: [K1, K2, K3, A, B, C]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { count: 2, rate: 10/s, timeout: 1s, retry: 200ms, until: 7s }
faults:
  - { crash: "B,C", at: 2s, until: 5s }
  - { crash: A, at: 4s }
run: { for: 9s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { stable_leader: 1s, same_log: 3s }
  sometimes: [eligible_elected]
