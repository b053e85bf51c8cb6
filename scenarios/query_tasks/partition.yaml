about: >
  Is a query engine like Trino available during a partition? It needs its coordinator and one worker. While C is cut
  off from them, other workers execute its tasks, and every query is answered. A client that can reach only C gets no
  reply.
protocol: query_tasks
nodes: [coordinator, exchange, A, B, C]
network: { latency: 1ms..5ms }
disk: { fsync: 1ms }
clients: { timeout: 1s, retry: 200ms }
script:
  - { at: 1900ms, through: A, do: sum 100, expect: value 5050 }
  - { at: 4s, through: coordinator, do: sum 100, expect: value 5050 }
  - { at: 4s, through: C, do: sum 100, expect: no_reply }
  - { at: 9s, through: C, do: sum 100, expect: value 5050 }
faults:
  - { partition: "coordinator,exchange,A,B | C", at: 2s, until: 8s }
run: { for: 12s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 2s }
  sometimes: [retried]
