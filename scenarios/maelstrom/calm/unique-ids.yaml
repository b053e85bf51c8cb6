about: Runs Maelstrom's unique-ids workload without faults.
protocol: maelstrom
nodes: [n0, n1, n2]
config: { workload: unique-ids }
network: { latency: 1ms..10ms }
disk: { fsync: 1ms..5ms }
clients: { count: 3, think: 20ms..200ms, until: 5s, mix: { generate: 1 } }
run: { for: 10s, seeds: 0..100 }
measure: [latency, messages_per_request]
expect: { always: [well_formed, unique_ids] }
