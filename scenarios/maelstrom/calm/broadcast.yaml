about: Runs Maelstrom's broadcast workload without faults.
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
run: { for: 10s, seeds: 0..100 }
measure: [latency, messages_per_request]
expect: { always: [well_formed, all_delivered] }
