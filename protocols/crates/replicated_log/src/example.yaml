protocol: replicated_log
nodes: [A, B, C, D]
network: { latency: 1ms..5ms }
script:
  - { at: 1s, through: C, do: produce 7, expect: offset 0 }
  - { at: 4s, through: C, do: consume, expect: 7 at 0 }
faults:
  - { crash: B, at: 2s }
run: { for: 6s, seeds: 20 }
expect: { always: all }
