protocol: swim
nodes: 5
network: { latency: 1ms..5ms }
faults:
  - { crash: E, at: 1s }
run: { for: 10s, seeds: 20 }
expect: { always: all, eventually: { completeness: 5s } }
