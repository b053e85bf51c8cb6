about: >
  Runs Maelstrom's echo workload with a slow network and crashes: each reply must echo its request.
protocol: maelstrom
nodes: [n0]
config: { workload: echo }
network: { latency: 1ms..10ms }
clients: { count: 1, think: 20ms..200ms, until: 5s, mix: { echo: 1 } }
swarm:
  keep_each: 70%
  network: { latency: 1ms..100ms }
  faults:
    crash: { every: 500ms..3s, lasting: 10ms..1s, at_most: any }
run: { chaos: 5s, calm: 5s, seeds: 0..100 }
measure: [latency, messages_per_request]
expect: { always: [well_formed, echoes] }
