about: >-
  Nodes crash, sometimes during a disk write, and then accept more puts. Can two puts
  get the same counter value?
protocol: maelstrom
nodes: [n0, n1, n2]
network: { latency: 1ms..10ms }
disk: { fsync: 40ms }
clients: { count: 3, think: 30ms..300ms, keys: 1, timeout: 100ms, until: 1500ms, mix: { get: 1, put: 2 } }
script:
  - { at: 2700ms, through: n0, do: get 0 finally, expect: ok }
  - { at: 2700ms, through: n1, do: get 0 finally, expect: ok }
  - { at: 2700ms, through: n2, do: get 0 finally, expect: ok }
faults:
  - { crash: it, when: { step: request, chance: 20%, after: 0ms..60ms, times: 3, until: 1500ms }, lasting: 10ms }
run: { for: 2800ms, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [well_formed, no_lost_write, no_stale_sibling, same_siblings]
