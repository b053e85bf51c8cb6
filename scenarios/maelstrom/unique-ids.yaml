about: >
  Runs Maelstrom's unique-ids workload: no identifier may be generated twice, even though nodes crash and lose whatever
  they have not written to disk.
protocol: maelstrom
nodes: [n0, n1, n2]
config: { workload: unique-ids }
network: { latency: 1ms..10ms }
disk: { fsync: 1ms..5ms }
clients: { count: 3, think: 20ms..200ms, until: 5s, mix: { generate: 1 } }
swarm:
  keep_each: 70%
  network: { latency: 1ms..100ms }
  faults:
    crash: { every: 500ms..3s, lasting: 10ms..1s, at_most: any }
    partition: { every: 500ms..3s, lasting: 100ms..2s, shape: [halves, one_alone, random] }
run: { chaos: 5s, calm: 5s, seeds: 0..100 }
measure: [latency, messages_per_request]
expect: { always: [well_formed, unique_ids] }
