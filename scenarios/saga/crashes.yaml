about: >
  All nodes crash from time to time, messages are reordered, and clients time out quickly. The agency, which
  coordinates, has logged the trips that it started, and resumes them. The services have logged their steps.
protocol: saga
nodes: [Agency, Flight, Hotel, Car]
config: { retry: 30ms, attempts: 2 }
network: { latency: 1ms..40ms, reorder: 20% }
disk: { fsync: 1ms }
clients: { count: 4, think: 0ms..50ms, timeout: 500ms, keys: 100, until: 8s }
swarm:
  enable_chance: 100%
  faults:
    crash: { every: 50ms..500ms, lasting: 5ms..300ms, at_most: any, mid_step: 50% }
run: { chaos: 8s, calm: 4s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { sagas_terminate: 3s }
  sometimes: [compensation_started, step_timed_out, saga_resumed, service_restarted]
