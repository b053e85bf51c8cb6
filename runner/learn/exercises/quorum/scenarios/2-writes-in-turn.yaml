about: >-
  Nodes with skewed clocks write one after another, and then a node that missed those
  writes also writes. How does it choose its version?
protocol: maelstrom
nodes: [n0, n1, n2]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clock: { skew: 0ms..5s }
script:
  - { at: 100ms, through: n0, do: write 0 9, expect: ok }
  - { at: 300ms, through: n0, do: write 0 8, expect: ok }
  - { at: 500ms, through: n1, do: read 0, expect: value 8 }
  - { at: 800ms, through: n2, do: write 0 7, expect: ok }
  - { at: 1s, through: n0, do: read 0, expect: value 7 }
faults:
  - { partition: "n0,n1 | n2", at: 50ms, until: 750ms }
run: { for: 1200ms, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [well_formed, linearizable]
