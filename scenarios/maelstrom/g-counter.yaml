about: >
  Runs Maelstrom's g-counter workload: every node must report the sum of all additions once the partitions have healed.
protocol: maelstrom
nodes:
  - n0
  - { name: n1, clock: { skew: +1ms } }
  - { name: n2, clock: { skew: +2ms } }
  - { name: lin-kv, config: { service: lin-kv }, no_random_faults: true }
  - { name: seq-kv, config: { service: seq-kv }, no_random_faults: true }
  - { name: lww-kv, config: { service: lww-kv }, no_random_faults: true }
  - { name: lin-tso, config: { service: lin-tso }, no_random_faults: true }
config: { workload: g-counter }
network: { latency: 1ms..10ms }
clients: { count: 3, think: 20ms..200ms, timeout: 5s, until: 5s, mix: { add: 50%, count: 50% } }
script:
  - { at: 15s, through: n0, do: count finally, expect: ok }
  - { at: 15s, through: n1, do: count finally, expect: ok }
  - { at: 15s, through: n2, do: count finally, expect: ok }
swarm:
  enable_chance: 70%
  network: { latency: 1ms..100ms }
  faults:
    partition: { every: 500ms..3s, lasting: 100ms..2s, shape: [halves, one_alone, random] }
run: { chaos: 5s, calm: 15s, seeds: 0..100 }
measure: [latency, messages_per_request]
expect: { always: [well_formed, right_sum] }
