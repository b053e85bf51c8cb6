about: >
  Four components of a data warehouse face the same load and the same partition. They are an object store (MinIO), a
  table format (Iceberg), a query engine (Trino) and a stream (Kafka). One node and a third of the clients are cut off
  for a third of the time. All four stay consistent, and none of them answers the clients that are cut off.
protocol: erasure_code
nodes: [A, B, C, D]
config: { parity: 1 }
network: { latency: 1ms..5ms }
disk: { fsync: 1ms }
clients: { count: 6, think: 200ms..400ms, timeout: 400ms, retry: 200ms, mix: { put: 50%, get: 50% } }
faults:
  - { partition: "A,B,C,c1,c2,c3,c4 | D,c5,c6", at: 5s, until: 10s }
matrix:
  component:
    object store: {}
    table:
      protocol: table_commits
      nodes: [catalogue, store, A, D]
      config: {}
      clients.mix: { append: 50%, read: 50% }
      faults: [{ partition: "catalogue,store,A,c1,c2,c3,c4 | D,c5,c6", at: 5s, until: 10s }]
    query engine:
      protocol: query_tasks
      nodes: [coordinator, exchange, A, D]
      config: { task_duration: 5ms }
      clients.mix: { sum: 100% }
      faults: [{ partition: "coordinator,exchange,A,c1,c2,c3,c4 | D,c5,c6", at: 5s, until: 10s }]
    stream:
      protocol: replicated_log
      nodes: [K, A, B, D]
      config: {}
      clients.mix: { produce: 50%, consume: 50% }
      faults: [{ partition: "K,A,B,c1,c2,c3,c4 | D,c5,c6", at: 5s, until: 10s }]
run: { for: 15s, seeds: 0..20 }
measure: [answered, latency]
expect:
  always: all
  eventually: { reply: 3s }
  # A system that answered clients on both sides would reach 99 %.
  measured: { answered: 80%..96% }
