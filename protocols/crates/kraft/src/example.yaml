protocol: kraft
nodes: 6
network: { latency: 1ms..5ms }
script:
  - { at: 2s, through: E, do: produce 7, expect: offset 0 }
  - { at: 6s, through: E, do: consume, expect: 7 at 0 }
faults:
  - { crash: D, at: 3s }
run: { for: 8s, seeds: 20 }
expect: { always: all }
