about: Runs Maelstrom's echo workload under one kind of fault at a time.
protocol: maelstrom
nodes:
  - n0
  - { name: lin-kv, config: { service: lin-kv }, no_random_faults: true }
  - { name: seq-kv, config: { service: seq-kv }, no_random_faults: true }
  - { name: lww-kv, config: { service: lww-kv }, no_random_faults: true }
  - { name: lin-tso, config: { service: lin-tso }, no_random_faults: true }
config: { workload: echo }
network: { latency: 1ms..10ms }
disk: { fsync: 1ms..5ms }
clients: { count: 1, think: 20ms..200ms, until: 5s, mix: { echo: 1 } }
matrix:
  fault:
    partition: { faults: [{ partition: "n0 | c1", at: 1s, until: 4s }] }
    pause: { faults: [{ pause: n0, at: 1s, until: 3s }] }
    clock jump: { faults: [{ clock_jump: n0, by: -1s, at: 2s }] }
    crash: { faults: [{ crash: n0, at: 2s, until: 3s }] }
run: { for: 10s, seeds: 0..20 }
measure: [latency, messages_per_request]
expect: { always: [well_formed, echoes] }
