about: >
  Messages are lost, duplicated and delayed. A service that does not reply may have performed its step, or may still
  do so. It is asked to compensate the step, and ignores the request if it arrives afterwards.
protocol: saga
nodes: [Agency, Flight, Hotel, Car]
config: { retry: 100ms, attempts: 2 }
network: { latency: 1ms..40ms, loss: 10%, duplicate: 10%, reorder: 20% }
disk: { fsync: 1ms }
clients: { count: 4, think: 0ms..100ms, timeout: 6s, keys: 100, until: 6s }
run: { for: 12s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 6s, sagas_terminate: 5s }
  sometimes: [compensation_started, step_timed_out, compensation_timed_out, compensation_before_step, step_after_compensation, duplicate_request]
