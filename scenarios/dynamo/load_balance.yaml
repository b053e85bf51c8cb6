about: >
  Measures the largest share of the ring owned by any of ten nodes, for different numbers of virtual nodes. With
  three virtual nodes each, the fullest node owns nearly twice its fair share; with 150, it owns barely more
  than a tenth of the ring.
protocol: dynamo
nodes: 10
config: { random_ring: true }
network: { latency: 1ms }
script:
  - { at: 500ms, through: A, do: put x 1, expect: ok }
matrix:
  config.virtual_nodes:
    1: { config.virtual_nodes: 1, expect.measured: { fullest: 26%..33% } }
    3: { config.virtual_nodes: 3, expect.measured: { fullest: 18%..23% } }
    16: { config.virtual_nodes: 16, expect.measured: { fullest: 13%..15.5% } }
    150: { config.virtual_nodes: 150, expect.measured: { fullest: 11%..11.6% } }
measure: [fullest]
run: { for: 1s, seeds: 0..1_000 }
expect:
  always: all
