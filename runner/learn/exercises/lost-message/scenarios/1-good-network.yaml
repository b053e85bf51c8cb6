about: Two nodes on a network that loses no messages.
protocol: maelstrom
nodes: [n0, n1]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { count: 2, think: 30ms..300ms, until: 500ms, mix: { broadcast: 1 } }
script:
  - { at: 1600ms, through: n0, do: messages finally, expect: ok }
  - { at: 1600ms, through: n1, do: messages finally, expect: ok }
run: { for: 1700ms, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [well_formed, all_delivered]
