about: >-
  Some messages are heavily delayed, and a node coordinates several requests at once.
  Which request, and which phase, does a delayed reply belong to?
protocol: maelstrom
nodes: [n0, n1, n2]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { count: 4, think: 1ms..20ms, keys: 1, timeout: 300ms, until: 1s, mix: { read: 2, overwrite: 1 } }
script:
  - { at: 1500ms, through: n0, do: read 0, expect: ok }
  - { at: 1500ms, through: n1, do: read 0, expect: ok }
  - { at: 1500ms, through: n2, do: read 0, expect: ok }
faults:
  - { link: "n0 -> n1,n2", latency: 1ms..20ms, reorder: 30%, loss: 15%, at: 0ms, until: 1100ms }
  - { link: "n1 -> n0,n2", latency: 1ms..20ms, reorder: 30%, loss: 15%, at: 0ms, until: 1100ms }
  - { link: "n2 -> n0,n1", latency: 1ms..20ms, reorder: 30%, loss: 15%, at: 0ms, until: 1100ms }
run: { for: 1800ms, seeds: 0..40 }
limits: { events: 20_000 }
expect:
  always: [well_formed, linearizable]
