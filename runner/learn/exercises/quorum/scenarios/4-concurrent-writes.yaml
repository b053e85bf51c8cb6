about: >-
  Two writes start at the same moment on one node, and two more on different nodes; then
  every node is read. Can two values have the same version?
protocol: maelstrom
nodes: [n0, n1, n2]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { count: 4, timeout: 300ms }
script:
  - { at: 100ms, by: c1, do: write 0 1 }
  - { at: 100ms, by: c2, do: write 0 2 }
  - { at: 300ms, by: c1, do: read 0 }
  - { at: 400ms, by: c2, do: read 0 }
  - { at: 500ms, by: c3, do: read 0 }
  - { at: 600ms, by: c1, do: read 0 }
  - { at: 800ms, by: c1, do: write 0 3 }
  - { at: 800ms, by: c4, do: write 0 4 }
  - { at: 1s, by: c1, do: read 0 }
  - { at: 1100ms, by: c2, do: read 0 }
  - { at: 1200ms, by: c3, do: read 0 }
  - { at: 1300ms, by: c1, do: read 0 }
run: { for: 1500ms, seeds: 0..30 }
limits: { events: 20_000 }
expect:
  always: [well_formed, linearizable]
  answered_within: 250ms
