about: >
  Nodes pause from time to time, some messages are lost, and a single failed call opens a circuit. Late answers
  to earlier calls say nothing about the current health of the service.
protocol: circuit_breaker
nodes: [Bank, Shop, Cafe, Cinema]
config: { failures: 1, rest: 200ms }
network: { latency: 1ms..5ms, loss: 5% }
disk: { fsync: 1ms }
clients: { count: 40, rate: 60/s, timeout: 5s }
swarm:
  enable_chance: 100%
  faults:
    pause: { every: 100ms..1s, lasting: 10ms..1s, at_most: any }
run: { chaos: 8s, calm: 6s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { recovers: 5s }
  sometimes: [opened, spared, tried_again, closed_again, late, paid_before]
