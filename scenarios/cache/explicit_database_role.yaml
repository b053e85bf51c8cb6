about: >
  Shows how to choose the database with `role: database` instead of by position. node1, which would otherwise be
  the database, is one of three cache nodes, and when it crashes the other two serve its keys.
protocol: cache
nodes: [node1, node2, node3, { name: db, role: database }]
network: { latency: 1ms..5ms }
disk: { fsync: 1ms }
script:
  - { at: 1s, through: node1, do: put x 1, expect: ok }
  - { at: 3s, through: node2, do: put x 2, expect: ok }
  - { at: 4s, through: node3, do: get x, expect: value 2 }
faults:
  - { crash: node1, at: 2s }
run: { for: 6s, seeds: 0..1_000 }
expect: { always: all }
