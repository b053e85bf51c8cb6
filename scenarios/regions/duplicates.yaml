about: >
  Many messages arrive twice or late, while clients write two rows at a time. Each transaction is executed exactly
  once.
protocol: regions
nodes: [eu, us, asia]
network: { latency: 1ms..60ms, duplicate: 30%, reorder: 20% }
disk: { fsync: 1ms }
clients:
  count: 6
  think: 20ms
  timeout: 2s
  retry: 200ms
  keys: 2
  until: 16s
  mix: { put: 40%, get: 30%, put both: 30% }
run: { for: 20s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 4s }
