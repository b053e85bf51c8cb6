about: 'The row "all, power cut" of `faults: each`.'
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
  until: 13298ms
faults:
  - crash: A,B,C
    at: 2297.702ms
    until: 6297.702ms
run: { for: 26298ms, seeds: 20, ending: { limit: 5s, strict: true } }
resume: seeded
expect:
  always: [all, state_is_durable, replies_are_fresh, timers_are_set]
  eventually: { reply: 5s, stable_leader: 18s, same_log: 18s, reconfiguration_completes: 18s }
