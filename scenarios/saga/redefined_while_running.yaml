about: >
  Kinds of saga are redefined while some are in progress, and the coordinator crashes. Each trip continues with the
  steps that it started with, and is compensated at the services that it has visited.
protocol: saga
nodes: [Agency, Flight, Hotel, Car]
config: { seats: 2 }
network: { latency: 1ms..20ms }
disk: { fsync: 1ms }
clients: { count: 6, think: 0ms..50ms, timeout: 2s, keys: 30, until: 6s, mix: { book as: 80%, define: 20% } }
faults:
  - { crash: Agency, at: 2s, until: 2500ms }
  - { crash: Agency, at: 4s, until: 4500ms }
run: { for: 9s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 2s, sagas_terminate: 2s }
  sometimes: [compensation_started, saga_resumed]
