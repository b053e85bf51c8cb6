about: >-
  A client reads a value that was written on another node. The client's own node
  crashes, is cut off, and then receives the client's put. Can a context cover writes
  that the node does not know about?
protocol: maelstrom
nodes: [n0, n1, n2]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
script:
  - { at: 100ms, through: n0, do: put 0 1, expect: ok }
  - { at: 1200ms, through: n2, do: get 0, expect: "value [1]" }
  - { at: 1500ms, through: n2, do: put 0 2, expect: ok }
  - { at: 2800ms, through: n0, do: get 0 finally, expect: ok }
  - { at: 2800ms, through: n1, do: get 0 finally, expect: ok }
  - { at: 2800ms, through: n2, do: get 0 finally, expect: ok }
faults:
  - { crash: n2, at: 1300ms, until: 1310ms }
  - { partition: "n0,n1 | n2", at: 1300ms, until: 1700ms }
run: { for: 2900ms, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [well_formed, no_lost_write, no_stale_sibling, same_siblings]
