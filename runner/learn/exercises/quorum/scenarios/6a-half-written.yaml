about: >-
  A write reaches only its coordinator's own replica. One read returns the new value.
  Which value does the next read find on the other two replicas?
protocol: maelstrom
nodes: [n0, n1, n2]
network: { latency: 20ms }
disk: { fsync: 100us }
clients: { timeout: 200ms }
script:
  - { at: 100ms, through: n0, do: write 0 1, expect: ok }
  - { at: 400ms, through: n0, do: write 0 2 }
  - { at: 700ms, through: n0, do: read 0, expect: ok }
  - { at: 1s, through: n2, do: read 0, expect: ok }
faults:
  - { cut: "n0 -> n1,n2", at: 450ms, until: 650ms }
  - { partition: "n0,n1 | n2", at: 650ms, until: 950ms }
  - { partition: "n1,n2 | n0", at: 950ms, until: 1300ms }
run: { for: 1300ms, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [well_formed, linearizable]
