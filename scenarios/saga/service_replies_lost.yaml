about: >
  The hotel receives all requests, but its replies are lost for three seconds, so it books rooms that the agency does
  not know about. The agency gives up and keeps asking it to cancel them, and each client is informed as soon as the
  replies get through again.
# Fails with --set config.flaw=timed_out_step_not_compensated.
protocol: saga
nodes: [Agency, Flight, Hotel, Car]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { count: 3, think: 100ms, timeout: 5s, keys: 100, until: 5s }
faults:
  - cut: Hotel -> Agency
    at: 1s
    until: 4s
run: { for: 7s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 2s, sagas_terminate: 2s }
  sometimes: [step_timed_out, compensation_timed_out, duplicate_request]
