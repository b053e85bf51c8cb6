# consumed_records_durable does not hold under the flaw reads_uncommitted: D became leader in epoch
# 3, but was missing records up to offset 0 that had been confirmed to c2#1 in epoch 1.
# Shrunk from seed 0 of scenarios/replicated_log/only_lagging_replica_survives.yaml with
# config.flaw=reads_uncommitted:
#   from 2 faults, 3 requests, 4 nodes, 1.20s, 249 events
#   to   2 faults, 2 requests, 4 nodes, 202ms, 50 events
# It fails on every seed.
#   sim replay scenarios/replicated_log/flaws/reads_uncommitted.yaml --seed 0
about: >-
  Reproduces a known bug: consumers can read uncommitted records, which may be missing from the next
  leader's log. This violates the `consumed_records_durable` property.
protocol: replicated_log
nodes: [A, B, C, D]
config: { flaw: reads_uncommitted }
network: { latency: 1ms }
script:
  - { at: 0s, through: B, do: produce 1 }
  - { at: 40ms, through: C, do: consume }
faults:
  - cut: B -> D
    at: 0s
  - crash: B,C
    at: 50ms
run: { for: 210ms, seeds: 0..1 }
expect: { violated: [consumed_records_durable] }
