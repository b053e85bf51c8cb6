about: 'The row "follower, held messages" of `faults: each`.'
protocol: raft
nodes: 3
config: { max_clock_drift: 200ppm }
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients:
  count: 4
  think: 10ms..100ms
  timeout: 2s
  retry: 200ms
  mix: { put: 8, get: 8, delete: 8, cas: 8 }
  until: 13297ms
faults:
  - clog: follower -> rest,c1,c2,c3,c4
    at: 2296.602ms
    until: 6296.602ms
run: { for: 26297ms, seeds: 20, ending: { limit: 5s, strict: true } }
resume: seeded
expect:
  always: [all, state_is_durable, replies_are_fresh, timers_are_set]
  eventually: { reply: 5s, stable_leader: 18s, same_log: 18s, reconfiguration_completes: 18s }
