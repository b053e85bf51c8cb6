# serializable does not hold under the flaw fencing_tokens_not_durable: these 2 transactions violate
# the isolation level (times in ms):
#   c2#1  0.000..109.000  append y  returned y []
#   c1#1  0.000..106.000  append y  returned y []
# Shrunk from seed 8 of scenarios/lock_manager/crashes.yaml with
# config.flaw=fencing_tokens_not_durable:
#   from 49 faults, 70 requests, 5 nodes, 13.0s, 4,520 events
#   to   2 faults, 2 requests, 4 nodes, 1 decision, 110ms, 35 events
# It fails on every seed.
#   sim replay scenarios/lock_manager/flaws/fencing_tokens_not_durable.yaml --seed 0
about: >-
  Reproduces a known bug: the store keeps fencing tokens only in memory, so it accepts stale writes
  after a restart. This violates the `serializable` property.
protocol: lock_manager
nodes: [A, B, C, D]
config: { flaw: fencing_tokens_not_durable, lease: 100ms }
network: { latency: 1ms }
script:
  - { at: 0s, through: D, do: append y }
  - { at: 0s, through: C, do: append y }
faults:
  - pause: D
    at: 5ms
    until: 107ms
  - crash: B
    at: 106ms
    until: 107ms
schedule:
  - message: B -> D Values#1
    delay: 10ms
run: { for: 110ms, seeds: 0..1 }
expect: { violated: [serializable] }
