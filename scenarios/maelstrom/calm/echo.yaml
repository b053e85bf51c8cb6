about: Runs Maelstrom's echo workload without faults.
protocol: maelstrom
nodes: [n0]
config: { workload: echo }
network: { latency: 1ms..10ms }
clients: { count: 1, think: 20ms..200ms, until: 5s, mix: { echo: 1 } }
run: { for: 10s, seeds: 0..100 }
measure: [latency, messages_per_request]
expect: { always: [well_formed, echoes] }
