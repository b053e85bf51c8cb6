about: >-
  A node crashes while writing an addition to disk, is cut off, and then accepts another
  addition. Is it safe for other nodes to know about an addition that the node itself
  has lost?
protocol: maelstrom
nodes: [n0, n1, n2]
network: { latency: 1ms..10ms }
disk: { fsync: 40ms }
clients: { timeout: 100ms }
script:
  - { at: 500ms, through: n2, do: add 3 }
  - { at: 700ms, through: n2, do: add 1, expect: ok }
  - { at: 2300ms, through: n0, do: count finally, expect: ok }
  - { at: 2300ms, through: n1, do: count finally, expect: ok }
  - { at: 2300ms, through: n2, do: count finally, expect: ok }
faults:
  - { crash: n2, at: 520ms, until: 530ms }
  - { partition: "n0,n1 | n2", at: 525ms, until: 1200ms }
run: { for: 2400ms, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [well_formed, right_sum]
