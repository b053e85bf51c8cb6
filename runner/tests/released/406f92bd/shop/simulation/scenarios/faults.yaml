about: >-
  Clients read and write while the link to the service is cut, while its disk is slow, and while
  the service crashes.
protocol: service
nodes: [service, client]
network: { latency: 1ms..20ms, loss: 1% }
disk: { fsync: 1ms..10ms }
clients:
  count: 4
  rate: 40/s
  timeout: 1s
  until: 8s
  # The mix has no `delete`, because one that times out during the crash would explain a lost key.
  mix: { put: 2, get: 2, cas: 1 }
faults:
  - { partition: "service | client", at: 1s, until: 1500ms }
  - { disk_slow: service, fsync: 50ms..200ms, at: 2s, until: 3s }
  - { crash: service, at: 4s, until: 4500ms }
run: { for: 10s, seeds: 0..1_000 }
expect:
  always: [linearizable, durable]
  # After the last fault, the service has this long to recover.
  eventually: { reply: 2s }
