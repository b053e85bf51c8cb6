about: >
  Messages are duplicated, and two of five nodes are cut off from the others. Do three replies always come from
  three replicas?
protocol: maelstrom
nodes: [n0, n1, n2, n3, n4]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { count: 5, think: 50ms..200ms, keys: 1, timeout: 150ms, until: 700ms, mix: { read: 2, overwrite: 1 } }
script:
  - { at: 1300ms, through: n0, do: read 0, expect: ok }
  - { at: 1300ms, through: n1, do: read 0, expect: ok }
  - { at: 1300ms, through: n2, do: read 0, expect: ok }
faults:
  - { link: all, duplicate: 70%, at: 0ms, until: 1200ms }
  - { partition: "n0,n1,n2 | n3,n4", at: 200ms, until: 1200ms }
run: { for: 1600ms, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [well_formed, linearizable]
