protocol: regions
nodes: [A, B, C]
network: { latency: 1ms..5ms }
script:
  - { at: 2s, through: A, do: put x 1, expect: done }
  - { at: 7s, through: B, do: get x, expect: 1 }
faults:
  - { crash: A, at: 3s }
run: { for: 9s, seeds: 20 }
expect: { always: all }
