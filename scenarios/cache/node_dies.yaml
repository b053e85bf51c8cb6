about: >
  One of three cache nodes crashes permanently. The other two replicas continue to serve its keys.
protocol: cache
nodes: [database, node1, node2, node3]
network: { latency: 1ms..5ms }
disk: { fsync: 1ms }
clients: { count: 3, rate: 60/s, timeout: 1s, retry: 100ms, keys: 30, mix: { put: 30%, get: 70% } }
faults:
  - { crash: node2, at: 3s }
run: { for: 10s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 1s }
  sometimes: [hit, invalidated, expired]
