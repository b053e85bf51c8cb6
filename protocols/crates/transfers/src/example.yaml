protocol: transfers
nodes: [A, B, C]
network: { latency: 1ms..5ms }
script:
  - { at: 2s, through: A, do: transfer 30 from alice to bob, expect: done }
  - { at: 3s, through: B, do: transfer 80 from alice to bob, expect: insufficient }
  - { at: 4s, through: C, do: audit alice and bob, expect: 70 and 130 }
run: { for: 5s, seeds: 20 }
expect: { always: all }
