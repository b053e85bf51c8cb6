about: >-
  Each node in turn is cut off. The other two must reply with the latest value, and the
  isolated node must not reply.
protocol: maelstrom
nodes: [n0, n1, n2]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { timeout: 200ms }
script:
  - { at: 100ms, through: n0, do: write 0 1, expect: ok }
  - { at: 400ms, through: n2, do: read 0, expect: value 1 }
  - { at: 600ms, through: n2, do: write 0 2, expect: ok }
  - { at: 600ms, through: n0, do: write 1 3, expect: not_ok }
  - { at: 1s, through: n0, do: read 0, expect: value 2 }
faults:
  - { partition: "n0,n1 | n2", at: 50ms, until: 300ms }
  - { partition: "n1,n2 | n0", at: 300ms, until: 900ms }
  - { partition: "n0,n2 | n1", at: 900ms, until: 1200ms }
run: { for: 1300ms, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [well_formed, linearizable]
