protocol: gossip
nodes: [A, B, C]
network: { latency: 1ms..5ms }
script:
  - { at: 1s, through: A, do: put balance 100, expect: done }
  - { at: 2s, through: C, do: get balance, expect: absent }
  - { at: 4s, through: C, do: get balance, expect: 100 }
faults:
  - { partition: "A,B | C", at: 500ms, until: 3s }
run: { for: 5s, seeds: 20 }
expect: { always: all }
