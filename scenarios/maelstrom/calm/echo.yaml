about: Runs Maelstrom's echo workload without faults.
protocol: maelstrom
nodes:
  - n0
  - { name: lin-kv, config: { service: lin-kv }, no_random_faults: true }
  - { name: seq-kv, config: { service: seq-kv }, no_random_faults: true }
  - { name: lww-kv, config: { service: lww-kv }, no_random_faults: true }
  - { name: lin-tso, config: { service: lin-tso }, no_random_faults: true }
config: { workload: echo }
network: { latency: 1ms..10ms }
clients: { count: 1, think: 20ms..200ms, timeout: 5s, until: 5s, mix: { echo: 1 } }
run: { for: 10s, seeds: 0..100 }
measure: [latency, messages_per_request]
expect: { always: [well_formed, echoes] }
