about: >
  Runs Maelstrom's g-set workload: every node must have every element once the partitions have healed.
protocol: maelstrom
nodes: [n0, n1, n2]
config: { workload: g-set }
network: { latency: 1ms..10ms }
clients: { count: 3, think: 20ms..200ms, until: 5s, mix: { insert: 50%, elements: 50% } }
script:
  - { at: 9s, through: n0, do: elements finally, expect: ok }
  - { at: 9s, through: n1, do: elements finally, expect: ok }
  - { at: 9s, through: n2, do: elements finally, expect: ok }
swarm:
  keep_each: 70%
  network: { latency: 1ms..100ms }
  faults:
    partition: { every: 500ms..3s, lasting: 100ms..2s, shape: [halves, one_alone, random] }
run: { chaos: 5s, calm: 5s, seeds: 0..100 }
measure: [latency, messages_per_request]
expect: { always: [well_formed, all_elements] }
