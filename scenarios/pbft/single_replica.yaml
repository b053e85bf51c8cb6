about: >
  A cluster of one replica restarts. It must execute its log again without waiting for a vote, because none will arrive.
protocol: pbft
nodes: [A]
network: { latency: 1ms..5ms }
script:
  - { at: 100ms, through: A, do: put x 1, expect: done }
  - { at: 2s, through: A, do: get x, expect: 1 }
faults:
  - { crash: A, at: 1s, until: 1100ms }
run: { for: 3s, seeds: 0..20 }
expect: { always: all }
