about: >
  Three of twenty members crash, one of them permanently. All the others declare them dead, and the two that restart
  begin a new incarnation.
protocol: swim
nodes: 20
network: { latency: 1ms..10ms }
faults:
  - { crash: "B,C", at: 2s, until: 8s }
  - { crash: T, at: 3s }
run: { for: 20s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { completeness: 12s, accuracy: 12s }
  sometimes: [declared_dead, refuted]
