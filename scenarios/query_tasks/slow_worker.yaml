about: >
  Workers pause in the middle of a task. The coordinator gives the task to another worker, but the first one finishes
  it too. A task that was executed twice is counted once.
protocol: query_tasks
nodes: [coordinator, exchange, A, B, C]
network: { latency: 1ms..5ms }
disk: { fsync: 1ms }
clients: { count: 3, think: 50ms, timeout: 5s, retry: 500ms, until: 8s }
faults:
  - pause: it
    when: { message: Store, chance: 5%, until: 8s }
    lasting: 200ms..500ms
run: { for: 12s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 3s }
  sometimes: [retried, executed_twice]
