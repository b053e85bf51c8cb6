protocol: cache
nodes: [A, B, C, D]
network: { latency: 1ms..5ms }
script:
  - { at: 1s, through: B, do: put balance 100, expect: done }
  - { at: 3s, through: C, do: get balance, expect: 100 }
faults:
  - { crash: D, at: 2s, until: 4s }
run: { for: 5s, seeds: 20 }
expect: { always: all }
