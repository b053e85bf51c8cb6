about: >
  Runs Maelstrom's txn-rw-register workload: transactions that read and write registers must see only committed values.
  To check a stronger isolation level, expect `snapshot_isolation`, `serializable` or `strict_serializable`.
protocol: maelstrom
nodes:
  - n0
  - { name: n1, clock: { skew: +1ms } }
  - { name: n2, clock: { skew: +2ms } }
  - { name: lin-kv, config: { service: lin-kv }, no_random_faults: true }
  - { name: seq-kv, config: { service: seq-kv }, no_random_faults: true }
  - { name: lww-kv, config: { service: lww-kv }, no_random_faults: true }
  - { name: lin-tso, config: { service: lin-tso }, no_random_faults: true }
config: { workload: txn-rw-register }
network: { latency: 1ms..10ms }
clients: { count: 3, think: 20ms..200ms, until: 8s, keys: 5, mix: { register: 1 } }
swarm:
  enable_chance: 70%
  network: { latency: 1ms..100ms }
  faults:
    partition: { every: 500ms..3s, lasting: 100ms..2s, shape: [halves, one_alone, random] }
run: { chaos: 5s, calm: 5s, seeds: 0..100 }
measure: [latency, messages_per_request]
expect: { always: [well_formed, read_committed] }
