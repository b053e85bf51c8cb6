about: >-
  Clients write the same key through three nodes over a reliable network. How can a node
  tell whether another node has never seen a value or has already superseded it?
protocol: maelstrom
nodes: [n0, n1, n2]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { count: 3, think: 30ms..300ms, keys: 1, until: 1500ms, mix: { get: 1, put: 1 } }
script:
  - { at: 2700ms, through: n0, do: get 0 finally, expect: ok }
  - { at: 2700ms, through: n1, do: get 0 finally, expect: ok }
  - { at: 2700ms, through: n2, do: get 0 finally, expect: ok }
run: { for: 2800ms, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [well_formed, no_lost_write, no_stale_sibling, same_siblings]
