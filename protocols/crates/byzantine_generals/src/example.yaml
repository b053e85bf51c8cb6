protocol: byzantine_generals
nodes: [A, B, C, D]
network: { latency: 1ms..5ms }
script:
  - { at: 0s, through: A, do: order attack, expect: attack }
faults:
  - { byzantine: D, how: another_order, at: 0s }
run: { for: 5s, seeds: 20 }
expect: { always: all }
