about: >
  Without circuit breakers, a retry storm keeps the bank overloaded long after its slow disk has recovered. The
  load and the fault are the same as in retry_storm.yaml. The bank works only on calls that have already timed
  out, and their callers keep retrying.
protocol: circuit_breaker
nodes: [Bank, Shop, Cafe, Cinema]
config: { failure_threshold: 1_000_000 }
network: { latency: 1ms..5ms }
disk: { fsync: 1ms }
clients: { count: 60, rate: 60/s, timeout: 5s }
faults:
  - { disk_slow: Bank, fsync: 50ms, at: 2s, until: 4s }
run: { for: 12s, seeds: 0..1_000 }
expect:
  eventually: { circuits_eventually_close: 5s }
  violated: [circuits_eventually_close]
  sometimes: [late_reply, duplicate_payment_request]
