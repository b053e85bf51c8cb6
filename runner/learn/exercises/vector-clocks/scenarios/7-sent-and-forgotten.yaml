about: >-
  A node crashes while writing a put to disk, is cut off, and then accepts another put.
  Is it safe for other nodes to know about a put that the node itself has lost?
protocol: maelstrom
nodes: [n0, n1, n2]
network: { latency: 1ms..10ms }
disk: { fsync: 40ms }
clients: { timeout: 100ms }
script:
  - { at: 500ms, through: n2, do: put 0 1 }
  - { at: 700ms, through: n2, do: put 0 2, expect: ok }
  - { at: 2300ms, through: n0, do: get 0 finally, expect: ok }
  - { at: 2300ms, through: n1, do: get 0 finally, expect: ok }
  - { at: 2300ms, through: n2, do: get 0 finally, expect: ok }
faults:
  - { crash: n2, at: 520ms, until: 530ms }
  - { partition: "n0,n1 | n2", at: 525ms, until: 1200ms }
run: { for: 2400ms, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [well_formed, no_lost_write, no_stale_sibling, same_siblings]
