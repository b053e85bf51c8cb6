protocol: query_tasks
nodes: [A, B, C, D]
clients: { timeout: 5s }
network: { latency: 1ms..5ms }
script:
  - { at: 1s, through: A, do: sum 100, expect: 5050 }
faults:
  - { crash: D, at: 1050ms, until: 3s }
run: { for: 7s, seeds: 20 }
expect: { always: all }
