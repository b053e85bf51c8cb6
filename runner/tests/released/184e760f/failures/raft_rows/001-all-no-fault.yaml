about: 'The row of `faults: each` that has no fault.'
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
  until: 13294ms
run: { for: 26294ms, seeds: 20, ending: { limit: 5s, strict: true } }
resume: seeded
expect:
  always: [all, state_is_durable, replies_are_fresh, timers_are_set]
  eventually:
    reply: 11294ms
    stable_leader: 24294ms
    same_log: 24294ms
    reconfiguration_completes: 24294ms
