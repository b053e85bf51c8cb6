about: >
  Outputs are lost on their way to the exchange. A task counts as finished only once its output is stored.
protocol: query_tasks
nodes: [coordinator, exchange, A, B, C]
network: { latency: 1ms..5ms, loss: 2% }
disk: { fsync: 1ms }
clients: { count: 3, think: 50ms, timeout: 5s, retry: 500ms, until: 8s }
faults:
  - drop: true
    when: { message: Store, chance: 5%, until: 8s }
run: { for: 12s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 3s }
  sometimes: [retried]
