# linearizable does not hold under the flaw forgets_to_invalidate: key x is not linearizable: 2
# operations conflict (times in ms):
#   c1#1  2.000..4.000  put x 2  returned done
#   c2#2  6.000..8.000  get x    returned absent
# Shrunk (stopped early) from seed 0 of scenarios/cache/forgotten_invalidation.yaml with
# config.flaw=forgets_to_invalidate:
#   from 0 faults, 7 requests, 4 nodes, 1.00s, 63 events
#   to   0 faults, 3 requests, 3 nodes, 27.0ms, 22 events
# Some choices are random: it fails on 40 of the first 40 seeds.
#   sim replay scenarios/cache/flaws/forgets_to_invalidate.yaml --seed 0
about: >-
  Reproduces a known bug: a write updates the database but does not invalidate the replicas, which
  keep the old value. This violates the `linearizable` property.
protocol: cache
nodes: [database, A, B]
config: { flaw: forgets_to_invalidate }
network: { latency: 1ms }
script:
  - { at: 0s, through: B, do: get x }
  - { at: 2ms, through: A, do: put x 2 }
  - { at: 2ms, through: B, do: get x }
run: { for: 27ms, seeds: 0..1 }
expect: { violated: [linearizable] }
