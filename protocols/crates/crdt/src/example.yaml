protocol: crdt
nodes: [A, B, C]
network: { latency: 1ms..5ms }
script:
  - { at: 1s, through: A, do: increment 5, expect: done }
  - { at: 1s, through: C, do: increment 3, expect: done }
  - { at: 2s, through: C, do: count, expect: 3 }
  - { at: 6s, through: B, do: count, expect: 8 }
faults:
  - { partition: "A,B | C", at: 500ms, until: 3s }
run: { for: 7s, seeds: 20 }
expect: { always: all }
