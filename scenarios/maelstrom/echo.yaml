about: >
  Runs Maelstrom's echo workload with a slow network and crashes: each reply must echo its request.
protocol: maelstrom
nodes:
  - n0
  - { name: lin-kv, config: { service: lin-kv }, spared: true }
  - { name: seq-kv, config: { service: seq-kv }, spared: true }
  - { name: lww-kv, config: { service: lww-kv }, spared: true }
  - { name: lin-tso, config: { service: lin-tso }, spared: true }
config: { workload: echo }
network: { latency: 1ms..10ms }
clients: { count: 1, think: 20ms..200ms, until: 5s, mix: { echo: 1 } }
swarm:
  keep_each: 70%
  network: { latency: 1ms..100ms }
  # A fault that would only affect the spared services is dropped, so these intervals are short.
  faults:
    crash: { every: 100ms..600ms, lasting: 10ms..1s, at_most: any }
run: { chaos: 5s, calm: 5s, seeds: 0..100 }
measure: [latency, messages_per_request]
expect: { always: [well_formed, echoes] }
