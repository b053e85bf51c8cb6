protocol: erasure_code
nodes: 6
config: { parity: 2 }
network: { latency: 1ms..5ms }
script:
  - { at: 1s, through: B, do: put balance 100, expect: done }
  - { at: 3s, through: C, do: get balance, expect: 100 }
faults:
  - { crash: "E,F", at: 2s }
run: { for: 5s, seeds: 20 }
expect: { always: all }
