protocol: multi_paxos
nodes: [A, B, C]
network: { latency: 1ms..5ms }
script:
  - { at: 1.5s, through: A, do: put balance 100, expect: done }
  - { at: 1.5s, through: C, do: get balance, expect: not_ok }
  - { at: 5s, through: C, do: get balance, expect: 100 }
faults:
  - { partition: "A,B | C", at: 500ms, until: 3s }
run: { for: 7s, seeds: 20 }
expect: { always: all }
