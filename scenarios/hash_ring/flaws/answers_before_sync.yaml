# linearizable does not hold under the flaw answers_before_sync: key x is not linearizable: 2
# operations conflict (times in ms):
#   c1#1  0.000..2.000  put x 1  returned done
#   c1#2  3.000..5.000  get x    returned absent
# Shrunk from seed 0 of scenarios/hash_ring/crashes.yaml with config.flaw=answers_before_sync:
#   from 16 faults, 1,483 requests, 5 nodes, 15.0s, 8,095 events
#   to   1 fault, 2 requests, 2 nodes, 5.10ms, 14 events
# It fails on every seed.
#   sim replay scenarios/hash_ring/flaws/answers_before_sync.yaml --seed 0
about: >-
  Reproduces a known bug: a write is acknowledged before it is durable, so a crash can lose it. This
  violates the `linearizable` property.
protocol: hash_ring
nodes: [Keeper, A]
config: { flaw: answers_before_sync }
network: { latency: 1ms }
script:
  - { at: 0s, through: Keeper, do: put x 1 }
  - { at: 3ms, through: Keeper, do: get x }
faults:
  - crash: A
    at: 2ms
    until: 3ms
run: { for: 5100us, seeds: 0..1 }
expect: { violated: [linearizable] }
