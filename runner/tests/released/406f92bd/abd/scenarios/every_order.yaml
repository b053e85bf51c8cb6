# scenarios/every_order.yaml
protocol: abd
nodes: [A, B, C]
network: { latency: 1ms }
script:
  - { at: 0s, through: B, do: write 1 }
  - { at: 0s, through: A, do: read }
  - { at: 0s, through: C, do: read }
explore: { crashes: 0 }
run: { for: 1s }
expect: { always: [linearizable] }
