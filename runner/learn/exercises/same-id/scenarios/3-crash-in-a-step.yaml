about: The node crashes during a disk write.
protocol: maelstrom
nodes: [n0]
network: { latency: 1ms..10ms }
disk: { fsync: 40ms }
clients: { count: 2, think: 10ms..50ms, timeout: 100ms, until: 1s, mix: { generate: 1 } }
script:
  - { at: 1200ms, through: n0, do: generate, expect: ok }
faults:
  - { crash: it, when: { step: request, chance: 30%, after: 0ms..40ms, times: 3, until: 1s }, lasting: 10ms }
run: { for: 1300ms, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [well_formed, unique_ids]
