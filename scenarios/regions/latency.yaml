about: >
  Measures the latency of each kind of request from clients in Europe, America and Asia. A nearby replica answers
  immediately, and the leaseholder answers after a round trip. A normal write waits for a second region, and an
  asynchronous one does not.
protocol: regions
nodes:
  - { name: eu, region: eu }
  - { name: us, region: us }
  - { name: asia, region: asia }
network:
  latency: 1ms
  regions: { eu -> us: 45ms, us -> asia: 55ms, eu -> asia: 110ms }
disk: { fsync: 1ms }
clients: { count: 3, think: 100ms, timeout: 3s, retry: 1s, from: 2s, keys: 30, mix: { get nearby: 100% } }
matrix:
  request:
    get nearby: { expect.measured: { latency: 1ms..3ms } }
    get: { clients.mix: { get: 100% }, expect.measured: { latency: 85ms..105ms } }
    put async: { clients.mix: { put async: 100% }, expect.measured: { latency: 85ms..105ms } }
    put: { clients.mix: { put: 100% }, expect.measured: { latency: 180ms..210ms } }
    put both: { clients.mix: { put both: 100% }, expect.measured: { latency: 380ms..440ms } }
measure: [latency]
run: { for: 20s, seeds: 0..1_000 }
expect: { always: all }
