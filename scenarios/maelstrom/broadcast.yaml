about: >
  Runs Maelstrom's broadcast workload: every message must reach every node once the partitions have healed.
protocol: maelstrom
nodes: [n0, n1, n2, n3, n4]
config: { workload: broadcast, topology: grid }
network: { latency: 1ms..10ms }
clients: { count: 5, think: 20ms..200ms, until: 5s, mix: { broadcast: 50%, messages: 50% } }
script:
  - { at: 9s, through: n0, do: messages finally, expect: ok }
  - { at: 9s, through: n1, do: messages finally, expect: ok }
  - { at: 9s, through: n2, do: messages finally, expect: ok }
  - { at: 9s, through: n3, do: messages finally, expect: ok }
  - { at: 9s, through: n4, do: messages finally, expect: ok }
swarm:
  keep_each: 70%
  network: { latency: 1ms..100ms }
  faults:
    partition: { every: 500ms..3s, lasting: 100ms..2s, shape: [halves, one_alone, random] }
run: { chaos: 5s, calm: 5s, seeds: 0..100 }
measure: [latency, messages_per_request]
expect: { always: [well_formed, all_delivered] }
