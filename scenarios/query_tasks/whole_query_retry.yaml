about: >
  Three of ten workers crash, one after another. If only the lost tasks are executed again, a query takes a little
  longer. If the whole query is restarted, the outputs of all other workers are discarded too, and it costs twice as
  many messages.
protocol: query_tasks
nodes: [coordinator, exchange, A, B, C, D, E, F, G, H, I, J]
network: { latency: 1ms..5ms }
disk: { fsync: 1ms }
config: { tasks: 100 }
clients: { count: 1, think: 10ms, timeout: 10s, retry: 1s, until: 8s }
faults:
  - { crash: B, at: 1s, until: 4s }
  - { crash: C, at: 2s, until: 5s }
  - { crash: D, at: 3s, until: 6s }
matrix:
  executed again:
    its tasks: { config.retry: task, expect.measured: { messages_per_request: 350..450 } }
    the query: { config.retry: query, expect.measured: { messages_per_request: 750..950 } }
measure: [latency, messages_per_request]
run: { for: 12s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 3s }
  sometimes: [retried]
