about: >-
  Two nodes with slow disks crash in the middle of a write, and later form a majority on
  their own. When is it safe for a replica to acknowledge a write?
protocol: maelstrom
nodes: [n0, n1, n2]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { timeout: 300ms }
script:
  - { at: 100ms, through: n0, do: write 0 1, expect: ok }
  - { at: 500ms, through: n1, do: write 0 2 }
  - { at: 1s, through: n2, do: read 0, expect: ok }
faults:
  - { disk_slow: "n0,n2", fsync: 400ms, at: 400ms, until: 700ms }
  - { crash: "n0,n2", at: 700ms, until: 750ms }
  - { partition: "n0,n2 | n1", at: 700ms, until: 1400ms }
run: { for: 1400ms, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [well_formed, linearizable]
