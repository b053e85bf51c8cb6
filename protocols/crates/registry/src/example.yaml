protocol: registry
nodes: [A, B, C]
network: { latency: 1ms..5ms }
script:
  - { at: 1s, through: A, do: list, expect: "x,y" }
  - { at: 4s, through: A, do: list, expect: x }
faults:
  - { crash: C, at: 2s }
run: { for: 5s, seeds: 20 }
expect: { always: all }
