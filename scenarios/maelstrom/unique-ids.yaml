about: >
  Runs Maelstrom's unique-ids workload: no identifier may be generated twice, even though nodes crash and lose whatever
  they have not written to disk.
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
clients: { count: 3, think: 20ms..200ms, until: 8s, mix: { generate: 1 } }
swarm:
  enable_chance: 70%
  network: { latency: 1ms..100ms }
  # A fault that would only affect the spared services is dropped, so these intervals are short.
  faults:
    crash: { every: 200ms..1400ms, lasting: 10ms..1s, at_most: any }
    partition: { every: 300ms..2s, lasting: 100ms..2s, shape: [halves, one_alone, random] }
run: { chaos: 5s, calm: 5s, seeds: 0..100 }
measure: [latency, messages_per_request]
expect: { always: [well_formed, unique_ids] }
