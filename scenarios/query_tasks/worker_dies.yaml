about: >
  A worker dies in the middle of a query. Other workers execute its tasks, and the result is correct.
protocol: query_tasks
nodes: [coordinator, exchange, A, B, C]
network: { latency: 1ms..5ms }
disk: { fsync: 1ms }
clients: { timeout: 2s }
script:
  - { at: 100ms, through: coordinator, do: sum 100 }
  - { at: 2s, through: coordinator, do: sum 10 }
faults:
  - { crash: B, at: 150ms }
run: { for: 5s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 1s }
  sometimes: [retried]
