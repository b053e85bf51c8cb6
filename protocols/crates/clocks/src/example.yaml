protocol: clocks
nodes: [A, { name: B, clock: { skew: -200ms } }]
network: { latency: 1ms..5ms }
script:
  - { at: 1s, through: A, do: work, expect: ok }
  - { at: 2s, through: A, do: send B, expect: ok }
  - { at: 3s, through: B, do: work, expect: ok }
run: { for: 5s, seeds: 20 }
expect: { always: all }
