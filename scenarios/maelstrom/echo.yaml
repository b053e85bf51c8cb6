about: >
  Runs Maelstrom's echo workload with a slow network and crashes: each reply must echo its request.
protocol: maelstrom
nodes:
  - n0
  - { name: lin-kv, config: { service: lin-kv }, no_random_faults: true }
  - { name: seq-kv, config: { service: seq-kv }, no_random_faults: true }
  - { name: lww-kv, config: { service: lww-kv }, no_random_faults: true }
  - { name: lin-tso, config: { service: lin-tso }, no_random_faults: true }
config: { workload: echo }
network: { latency: 1ms..10ms }
clients: { count: 1, think: 20ms..200ms, until: 8s, mix: { echo: 1 } }
swarm:
  enable_chance: 70%
  network: { latency: 1ms..100ms }
  # A fault that would only affect the spared services is dropped, so these intervals are short.
  faults:
    crash: { every: 100ms..600ms, lasting: 10ms..1s, at_most: any }
run: { chaos: 5s, calm: 5s, seeds: 0..100 }
measure: [latency, messages_per_request]
expect: { always: [well_formed, echoes] }
