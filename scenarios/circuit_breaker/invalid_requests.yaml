about: >
  Some requests are invalid, and the caller turns them away. That says nothing about the service, so the circuit stays closed,
  though two failed calls in a row would open it.
protocol: circuit_breaker
nodes: [Service, Caller]
config: { failures: 2 }
network: { latency: 1ms..5ms }
disk: { fsync: 1ms }
clients: { count: 2, rate: 20/s, timeout: 2s }
faults:
  - { buggify: invalid_request, at: 0s }
run: { for: 4s, seeds: 0..1_000 }
expect:
  always: all
  sometimes: [invalid]
