protocol: paxos
nodes: [A, B, C]
network: { latency: 1ms..5ms }
script:
  - { at: 1s, through: A, do: propose 7, expect: 7 }
  - { at: 3s, through: B, do: propose 8, expect: 7 }
faults:
  - { crash: A, at: 2s }
run: { for: 5s, seeds: 20 }
expect: { always: all }
