protocol: ben_or
nodes: [A, B, C]
network: { latency: 1ms..5ms }
script:
  - { at: 1s, through: A, do: propose 1, expect: 1 }
  - { at: 1s, through: B, do: propose 1, expect: 1 }
faults:
  - { crash: C, at: 0s }
run: { for: 5s, seeds: 20 }
expect: { always: all }
