about: >-
  The message that stores a write on one replica is delayed, and arrives after a newer
  write. Should the replica store it?
protocol: maelstrom
nodes: [n0, n1, n2]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
script:
  - { at: 100ms, through: n0, do: write 0 1, expect: ok }
  - { at: 400ms, through: n1, do: write 0 2, expect: ok }
  - { at: 900ms, through: n2, do: read 0, expect: value 2 }
faults:
  - { clog: n0 -> n2, at: 50ms, until: 700ms }
  - { cut: n1 -> n0, at: 300ms, until: 600ms }
  - { partition: "n0,n2 | n1", at: 600ms, until: 1200ms }
run: { for: 1200ms, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [well_formed, linearizable]
