protocol: dynamo
nodes: [A, B, C]
network: { latency: 1ms..5ms }
script:
  - { at: 1s, through: A, do: put cart 1, expect: done }
  - { at: 1.2s, through: C, do: get cart at one, expect: nothing }
  - { at: 1.5s, through: C, do: get cart, expect: no_reply }
  - { at: 4s, through: C, do: get cart, expect: 1 }
faults:
  - { partition: "A,B | C", at: 500ms, until: 3s }
run: { for: 5s, seeds: 20 }
expect: { always: all }
