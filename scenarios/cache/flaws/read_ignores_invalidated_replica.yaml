# linearizable does not hold under the flaw read_ignores_invalidated_replica: key x is not
# linearizable: 2 operations conflict (times in ms):
#   c1#1  2.000..6.000  put x 1  returned done
#   c2#2  7.000..9.000  get x    returned absent
# Shrunk from seed 0 of scenarios/cache/flaws/read_ignores_invalidated_replica.yaml:
#   from 1 fault, 4 requests, 4 nodes, 82.0ms, 40 events
#   to   1 fault, 3 requests, 4 nodes, 9.10ms, 29 events
# It fails on every seed.
#   sim replay scenarios/cache/flaws/read_ignores_invalidated_replica.yaml --seed 0
about: >-
  Reproduces a known bug: a read returns the newest cached copy, even if another replica has
  invalidated it. This violates the `linearizable` property.
protocol: cache
nodes: [database, A, B, C]
config: { flaw: read_ignores_invalidated_replica }
network: { latency: 1ms }
script:
  - { at: 0s, through: C, do: get x }
  - { at: 2ms, through: A, do: put x 1 }
  - { at: 7ms, through: C, do: get x }
faults:
  - cut: A -> C
    at: 0s
run: { for: 9100us, seeds: 0..1 }
expect: { violated: [linearizable] }
