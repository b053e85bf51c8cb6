about: >-
  The replies to a read are delayed while its coordinator crashes and a write completes.
  They arrive while the restarted node is coordinating its first request. Can it tell
  them apart from the replies to that request?
protocol: maelstrom
nodes: [n0, n1, n2]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { timeout: 500ms }
script:
  - { at: 100ms, through: n0, do: read 0, expect: ok }
  - { at: 500ms, through: n2, do: write 0 5, expect: ok }
  - { at: 800ms, through: n0, do: read 0 }
faults:
  - { clog: n1 -> n0, at: 50ms, until: 850ms }
  - { crash: n0, at: 300ms, until: 350ms }
  - { cut: n2 -> n0, at: 300ms, until: 1400ms }
  - { cut: "n0 -> n1,n2", at: 300ms, until: 1400ms }
run: { for: 1400ms, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [well_formed, linearizable]
