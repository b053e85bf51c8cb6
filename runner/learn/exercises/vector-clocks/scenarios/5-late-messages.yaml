about: >-
  Messages between nodes are lost, duplicated and reordered. Can an old message bring a
  superseded value back?
protocol: maelstrom
nodes: [n0, n1, n2]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { count: 4, think: 30ms..300ms, keys: 2, until: 2s, mix: { get: 1, put: 1 } }
script:
  - { at: 4s, through: n0, do: get 0 finally, expect: ok }
  - { at: 4s, through: n1, do: get 0 finally, expect: ok }
  - { at: 4s, through: n2, do: get 0 finally, expect: ok }
  - { at: 4100ms, through: n0, do: get 1 finally, expect: ok }
  - { at: 4100ms, through: n1, do: get 1 finally, expect: ok }
  - { at: 4100ms, through: n2, do: get 1 finally, expect: ok }
faults:
  - { link: "n0 -> n1,n2", latency: 1ms..900ms, loss: 20%, duplicate: 30%, at: 0ms, until: 2s }
  - { link: "n1 -> n0,n2", latency: 1ms..900ms, loss: 20%, duplicate: 30%, at: 0ms, until: 2s }
  - { link: "n2 -> n0,n1", latency: 1ms..900ms, loss: 20%, duplicate: 30%, at: 0ms, until: 2s }
run: { for: 4200ms, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [well_formed, no_lost_write, no_stale_sibling, same_siblings]
