about: Runs Maelstrom's unique-ids workload without faults.
protocol: maelstrom
nodes:
  - n0
  - { name: n1, clock: { skew: +1ms } }
  - { name: n2, clock: { skew: +2ms } }
  - { name: lin-kv, config: { service: lin-kv }, no_random_faults: true }
  - { name: seq-kv, config: { service: seq-kv }, no_random_faults: true }
  - { name: lww-kv, config: { service: lww-kv }, no_random_faults: true }
  - { name: lin-tso, config: { service: lin-tso }, no_random_faults: true }
config: { workload: unique-ids }
network: { latency: 1ms..10ms }
disk: { fsync: 1ms..5ms }
clients: { count: 3, think: 20ms..200ms, timeout: 5s, until: 5s, mix: { generate: 1 } }
run: { for: 10s, seeds: 0..100 }
measure: [latency, messages_per_request]
expect: { always: [well_formed, unique_ids] }
