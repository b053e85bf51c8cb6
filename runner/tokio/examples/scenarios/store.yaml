about: >
  Clients read and write a gRPC store through two replicas while the network is slow, lossy and partitioned. Then the
  store crashes.
protocol: grpc_store
nodes: [store, replica1, replica2]
network: { latency: 1ms..20ms, loss: 1% }
disk: { fsync: 1ms..10ms }
clients: { count: 6, rate: 100/s, queue: true, keys: 2, mix: { get: 60%, put: 20%, cas: 20% }, timeout: 3s, until: 6s }
faults:
  - { partition: "store,replica1 | replica2", at: 1s, until: 2s }
  - { link: all, latency: 100ms..400ms, at: 2500ms, until: 3500ms }
  - { crash: store, at: 4s, until: 4500ms }
run: { for: 20s, seeds: 0..1_000 }
expect:
  always: [linearizable]
  eventually: { caught_up: 5s, reply: 5s }
