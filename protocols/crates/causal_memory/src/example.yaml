protocol: causal_memory
nodes: [A, B, C]
network: { latency: 1ms..5ms }
script:
  - { at: 1s, through: A, do: put cart 1, expect: ok }
  - { at: 2s, through: C, do: get cart, expect: nothing }
  - { at: 2.5s, through: C, do: put cart 2, expect: ok }
  - { at: 6s, through: B, do: get cart, expect: 1 and 2 }
faults:
  - { partition: "A,B | C", at: 500ms, until: 3s }
run: { for: 7s, seeds: 20 }
expect: { always: all, violated: [linearizable] }
