about: >-
  Two proposers share only a third node, which crashes repeatedly, sometimes during a
  disk write. Which state must be on disk before a reply is sent?
protocol: maelstrom
nodes: [n0, n1, n2]
network: { latency: 1ms..50ms }
disk: { fsync: 1ms..10ms }
clients: { timeout: 390ms }
script:
  - { at: 100ms, through: n0, do: propose 1 10 }
  - { at: 100ms, through: n2, do: propose 1 12 }
  - { at: 500ms, through: n0, do: propose 2 20 }
  - { at: 500ms, through: n2, do: propose 2 22 }
  - { at: 900ms, through: n0, do: propose 3 30 }
  - { at: 900ms, through: n2, do: propose 3 32 }
  - { at: 1300ms, through: n0, do: propose 4 40 }
  - { at: 1300ms, through: n2, do: propose 4 42 }
faults:
  - { partition: n0 | n2, at: 0ms, until: 1700ms }
  - { crash: n1, when: { message: message, chance: 25%, after: 0ms..30ms, every: 60ms, times: 10 }, lasting: 1ms }
run: { for: 1700ms, seeds: 0..80 }
limits: { events: 20_000 }
expect:
  always: [well_formed, one_value_chosen]
