about: >
  Measures the largest share of the ring owned by any of ten nodes, for different numbers of virtual nodes. With
  three virtual nodes each, the fullest node owns nearly twice its fair share; with 150, it owns barely more
  than a tenth of the ring.
protocol: dynamo
nodes: 10
config: { random_places: true }
network: { latency: 1ms }
script:
  - { at: 500ms, through: A, do: put x 1, expect: ok }
matrix:
  config.places: [1, 3, 16, 150]
measure: [fullest]
run: { for: 1s, seeds: 0..1_000 }
expect:
  always: all
