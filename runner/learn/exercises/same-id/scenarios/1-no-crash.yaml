about: A single node that never crashes.
protocol: maelstrom
nodes: [n0]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { count: 2, think: 30ms..300ms, until: 1s, mix: { generate: 1 } }
script:
  - { at: 1200ms, through: n0, do: generate, expect: ok }
run: { for: 1300ms, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [well_formed, unique_ids]
