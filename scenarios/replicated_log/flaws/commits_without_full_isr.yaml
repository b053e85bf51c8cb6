# acknowledged_records_durable does not hold under the flaw commits_without_full_isr: D became
# leader in epoch 3, but was missing records up to offset 0 that had been confirmed to c1#1 in epoch
# 1.
# Shrunk from seed 0 of scenarios/replicated_log/only_lagging_replica_survives.yaml with
# config.flaw=commits_without_full_isr:
#   from 2 faults, 3 requests, 4 nodes, 1.20s, 250 events
#   to   2 faults, 1 request, 4 nodes, 202ms, 46 events
# It fails on every seed.
#   sim replay scenarios/replicated_log/flaws/commits_without_full_isr.yaml --seed 0
about: >-
  Reproduces a known bug: the high watermark advances before all in-sync replicas have the record.
  This violates the `acknowledged_records_durable` property.
protocol: replicated_log
nodes: [A, B, C, D]
config: { flaw: commits_without_full_isr }
network: { latency: 1ms }
script:
  - { at: 0s, through: B, do: produce 1 }
faults:
  - cut: B -> D
    at: 0s
  - crash: B,C
    at: 50ms
run: { for: 210ms, seeds: 0..1 }
expect: { violated: [acknowledged_records_durable] }
