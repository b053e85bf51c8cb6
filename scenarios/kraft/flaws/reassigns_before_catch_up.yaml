# acknowledged_records_durable does not hold under the flaw reassigns_before_catch_up: D became
# leader in epoch 2, but was missing records up to offset 0 that had been confirmed to c1#1 in epoch
# 1.
# Shrunk (stopped early) from seed 4 of scenarios/kraft/partition_reassignment.yaml with
# config.flaw=reassigns_before_catch_up:
#   from 0 faults, 35 requests, 9 nodes, 2.03s, 1,700 events
#   to   0 faults, 2 requests, 9 nodes, 4 decisions, 263ms, 249 events
# It fails on every seed.
#   sim replay scenarios/kraft/flaws/reassigns_before_catch_up.yaml --seed 0
about: >-
  Reproduces a known bug: a reassignment removes the old replicas before the new ones have copied
  the records. This violates the `acknowledged_records_durable` property.
protocol: kraft
nodes: [K1, K2, K3, A, B, C, D, E, F]
config: { flaw: reassigns_before_catch_up }
network: { latency: 1ms }
script:
  - { at: 0s, through: K1, do: produce 1 }
  - { at: 200ms, through: K1, do: 'reassign D,E,F' }
schedule:
  - choice: K3 Quorum(Election)#1
    is: 200ms
  - message: B -> c1 reply#1
    delay: 5ms
  - message: C -> c1 reply#1
    delay: 10ms
  - message: D -> A Broker#1
    delay: 10ms
run: { for: 327885299ns, seeds: 0..1 }
expect: { violated: [acknowledged_records_durable] }
