protocol: hash_ring
nodes: [A, B, C, { name: D, config: { member: false } }]
network: { latency: 1ms..5ms }
script:
  - { at: 1s, through: B, do: put balance 100, expect: done }
  - { at: 2s, through: A, do: add D, expect: done }
  - { at: 3s, through: C, do: get balance, expect: 100 }
run: { for: 5s, seeds: 20 }
expect: { always: all }
