about: >-
  Lost messages cause a write to reach only some replicas while other clients are
  reading. When can you be sure that a majority has stored a value?
protocol: maelstrom
nodes: [n0, n1, n2]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { count: 3, think: 1ms..20ms, keys: 1, timeout: 100ms, until: 1s, mix: { read: 3, overwrite: 1 } }
script:
  - { at: 1200ms, through: n0, do: read 0, expect: ok }
  - { at: 1200ms, through: n1, do: read 0, expect: ok }
  - { at: 1200ms, through: n2, do: read 0, expect: ok }
faults:
  - { link: "n0 -> n1,n2", loss: 30%, at: 0ms, until: 1100ms }
  - { link: "n1 -> n0,n2", loss: 30%, at: 0ms, until: 1100ms }
  - { link: "n2 -> n0,n1", loss: 30%, at: 0ms, until: 1100ms }
run: { for: 1500ms, seeds: 0..30 }
limits: { events: 20_000 }
expect:
  always: [well_formed, linearizable]
