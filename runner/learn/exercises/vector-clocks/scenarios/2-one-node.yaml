about: >-
  Three clients write the same key through one node. Has a later put always seen the
  earlier one?
protocol: maelstrom
nodes: [n0]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { count: 3, think: 20ms..200ms, keys: 1, until: 700ms, mix: { get: 1, put: 1 } }
script:
  - { at: 1800ms, through: n0, do: get 0 finally, expect: ok }
run: { for: 1900ms, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [well_formed, no_lost_write, no_stale_sibling, same_siblings]
