# acknowledged_records_durable does not hold under the flaw shrinks_isr_without_controller: C became
# leader in epoch 2, but was missing records up to offset 0 that had been confirmed to c1#1 in epoch
# 1.
# Shrunk from seed 0 of scenarios/replicated_log/isolated_leader.yaml with
# config.flaw=shrinks_isr_without_controller:
#   from 1 fault, 3 requests, 3 nodes, 1.70s, 188 events
#   to   1 fault, 2 requests, 3 nodes, 505ms, 52 events
# It fails on every seed.
#   sim replay scenarios/replicated_log/flaws/shrinks_isr_without_controller.yaml --seed 0
about: >-
  Reproduces a known bug: a leader stops waiting for a slow follower before the controller has
  removed that follower from the in-sync replicas. This violates the `acknowledged_records_durable`
  property.
protocol: replicated_log
nodes: [A, B, C]
config: { flaw: shrinks_isr_without_controller }
network: { latency: 5ms }
script:
  - { at: 505ms, through: B, do: produce 1 }
  - { at: 505ms, through: C, do: produce 1 }
faults:
  - partition: B | A,C
    at: 10ms
run: { for: 510ms, seeds: 0..1 }
expect: { violated: [acknowledged_records_durable] }
