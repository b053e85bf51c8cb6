protocol: bracha
nodes: [A, B, C, D]
network: { latency: 1ms..5ms }
script:
  - { at: 1s, through: A, do: broadcast 7, expect: ok }
faults:
  - { byzantine: D, how: another_value, at: 0s }
run: { for: 5s, seeds: 20 }
expect: { always: all }
