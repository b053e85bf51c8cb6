# linearizable does not hold under the flaw acks_before_invalidating: key x is not linearizable: 2
# operations conflict (times in ms):
#   c1#1  2.000..4.000  put x 1  returned done
#   c2#2  6.000..8.000  get x    returned absent
# Shrunk from seed 0 of scenarios/cache/flaws/acks_before_invalidating.yaml:
#   from 0 faults, 5 requests, 4 nodes, 2 decisions, 82.0ms, 49 events
#   to   0 faults, 3 requests, 4 nodes, 2 decisions, 8.50ms, 29 events
# It fails on every seed.
#   sim replay scenarios/cache/flaws/acks_before_invalidating.yaml --seed 0
about: >-
  Reproduces a known bug: a write is acknowledged before the replicas are invalidated. This violates
  the `linearizable` property.
protocol: cache
nodes: [database, A, B, C]
config: { flaw: acks_before_invalidating }
network: { latency: 1ms }
script:
  - { at: 0s, through: B, do: get x }
  - { at: 2ms, through: A, do: put x 1 }
  - { at: 5ms, through: B, do: get x }
schedule:
  - message: A -> C Invalidate#1
    delay: 50ms
  - message: A -> B Invalidate#1
    delay: 50ms
run: { for: 8500us, seeds: 0..1 }
expect: { violated: [linearizable] }
