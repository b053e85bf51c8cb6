about: >-
  The server crashes in the middle of its handlers and during disk writes. Which must
  come first: the reply or the write?
protocol: maelstrom
nodes: [n0]
network: { latency: 1ms..10ms }
disk: { fsync: 40ms }
clients: { count: 3, think: 20ms..200ms, timeout: 200ms, from: 1500ms, until: 6s, mix: { acquire: 3, release: 1 } }
script:
  - { at: 8500ms, through: n0, do: acquire, expect: ok }
faults:
  - { crash: it, when: { step: request, chance: 15%, after: 0ms..40ms, times: 3, until: 6s }, lasting: 10ms }
run: { for: 9s, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [well_formed, one_holder, tokens_rise]
