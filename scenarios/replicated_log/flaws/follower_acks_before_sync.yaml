# acknowledged_records_durable does not hold under the flaw follower_acks_before_sync: B became
# leader in epoch 3, but was missing records up to offset 0 that had been confirmed to c1#1 in epoch
# 2.
# Shrunk from seed 0 of scenarios/replicated_log/power_cut.yaml with
# config.flaw=follower_acks_before_sync:
#   from 2 faults, 210 requests, 4 nodes, 4.11s, 1,898 events
#   to   2 faults, 1 request, 3 nodes, 210ms, 47 events
# It fails on every seed.
#   sim replay scenarios/replicated_log/flaws/follower_acks_before_sync.yaml --seed 0
about: >-
  Reproduces a known bug: an in-sync replica loses acknowledged records in a crash, and then becomes
  leader (KIP-966). This violates the `acknowledged_records_durable` property.
protocol: replicated_log
nodes: [A, B, C]
config: { flaw: follower_acks_before_sync }
network: { latency: 1ms }
script:
  - { at: 203ms, through: A, do: produce 1 }
faults:
  - crash: B
    at: 0s
    until: 200ms
  - crash: B,C
    at: 207ms
    until: 208ms
run: { for: 220ms, seeds: 0..1 }
expect: { violated: [acknowledged_records_durable] }
