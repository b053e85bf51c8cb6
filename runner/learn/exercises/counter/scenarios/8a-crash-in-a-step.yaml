about: >-
  Nodes crash during disk writes. Which must come first: the reply or the write?
protocol: maelstrom
nodes: [n0, n1, n2]
network: { latency: 1ms..10ms }
disk: { fsync: 40ms }
clients: { count: 3, think: 30ms..300ms, timeout: 100ms, until: 1500ms, mix: { add: 1 } }
script:
  - { at: 2700ms, through: n0, do: count finally, expect: ok }
  - { at: 2700ms, through: n1, do: count finally, expect: ok }
  - { at: 2700ms, through: n2, do: count finally, expect: ok }
faults:
  - { crash: it, when: { step: request, chance: 30%, after: 0ms..40ms, times: 2, until: 1500ms }, lasting: 10ms }
run: { for: 2800ms, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [well_formed, right_sum]
