# acknowledged_records_durable does not hold under the flaw joins_isr_at_stale_watermark: C became
# leader in epoch 3, but was missing records up to offset 0 that had been confirmed to c1#1 in epoch
# 1.
# Shrunk (stopped early) from seed 0 of scenarios/replicated_log/lagging_high_watermark.yaml with
# config.flaw=joins_isr_at_stale_watermark:
#   from 3 faults, 1 request, 5 nodes, 2.15s, 570 events
#   to   3 faults, 1 request, 5 nodes, 1.00s, 265 events
# It fails on every seed.
#   sim replay scenarios/replicated_log/flaws/joins_isr_at_stale_watermark.yaml --seed 0
about: >-
  Reproduces a known bug: a follower counts as in sync once it reaches a new leader's high
  watermark, which may be stale (KAFKA-7128). This violates the `acknowledged_records_durable`
  property.
protocol: replicated_log
nodes: [A, B, C, D, E]
config: { flaw: joins_isr_at_stale_watermark }
network: { latency: 1ms }
script:
  - { at: 50ms, through: B, do: produce 1 }
faults:
  - cut: B,D -> C
    at: 50ms
  - crash: B
    at: 650ms
  - crash: D
    at: 850ms
run: { for: 1100ms, seeds: 0..1 }
expect: { violated: [acknowledged_records_durable] }
