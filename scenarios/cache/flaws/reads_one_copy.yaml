# linearizable does not hold under the flaw reads_one_copy: key x is not linearizable: 2 operations
# conflict (times in ms):
#   c1#1  0.000..4.000  put x 1  returned done
#   c2#2  5.000..5.000  get x    returned absent
# Shrunk from seed 0 of scenarios/cache/flaws/reads_one_copy.yaml:
#   from 1 fault, 4 requests, 4 nodes, 82.0ms, 44 events
#   to   1 fault, 3 requests, 4 nodes, 5.20ms, 28 events
# It fails on every seed.
#   sim replay scenarios/cache/flaws/reads_one_copy.yaml --seed 0
about: >-
  Reproduces a known bug: a strongly consistent read consults only one replica. This violates the
  `linearizable` property.
protocol: cache
nodes: [database, A, B, C]
config: { flaw: reads_one_copy }
network: { latency: 1ms }
script:
  - { at: 0s, through: C, do: get x }
  - { at: 0s, through: A, do: put x 1 }
  - { at: 5ms, through: C, do: get x }
faults:
  - cut: A -> C
    at: 0s
run: { for: 5200us, seeds: 0..1 }
expect: { violated: [linearizable] }
