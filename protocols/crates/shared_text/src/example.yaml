protocol: shared_text
nodes: [A, B, C]
network: { latency: 1ms..5ms }
script:
  - { at: 1s, through: A, do: type Hello at 0, expect: done }
  - { at: 1s, through: C, do: type World at 0, expect: done }
  - { at: 6s, through: B, do: read, expect: HelloWorld }
faults:
  - { partition: "A,B | C", at: 500ms, until: 3s }
run: { for: 7s, seeds: 20 }
expect: { always: all }
