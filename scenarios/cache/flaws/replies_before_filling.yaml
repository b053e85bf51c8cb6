# linearizable does not hold under the flaw replies_before_filling: key y is not linearizable: 2
# operations conflict (times in ms):
#   c2#1  7.000..11.000   get y    returned 2
#   c3#1  12.000..14.000  get y    returned 1
# Shrunk from seed 0 of scenarios/cache/flaws/replies_before_filling.yaml:
#   from 0 faults, 5 requests, 5 nodes, 4 decisions, 15.0ms, 51 events
#   to   0 faults, 5 requests, 5 nodes, 4 decisions, 15.0ms, 51 events
# It fails on every seed.
#   sim replay scenarios/cache/flaws/replies_before_filling.yaml --seed 0
about: >-
  Reproduces a known bug: a read returns a new value while a majority of the replicas still hold the
  old one. This violates the `linearizable` property.
protocol: cache
nodes: [database, A, B, D, E]
config: { flaw: replies_before_filling }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: put y 1 }
  - { at: 3ms, through: E, do: get y }
  - { at: 5ms, through: A, do: put y 2 }
  - { at: 7ms, through: B, do: get y }
  - { at: 12ms, through: D, do: get y }
schedule:
  - message: A -> D Invalidate#2
    drop: true
  - message: A -> E Invalidate#2
    drop: true
  - message: B -> D Invalidate#1
    drop: true
  - message: B -> E Invalidate#1
    drop: true
run: { for: 15ms, seeds: 0..1 }
expect: { violated: [linearizable] }
