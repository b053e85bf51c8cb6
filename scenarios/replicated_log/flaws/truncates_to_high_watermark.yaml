# acknowledged_records_durable does not hold under the flaw truncates_to_high_watermark: C became
# leader in epoch 2, but was missing records up to offset 0 that had been confirmed to c1#1 in epoch
# 1.
# Shrunk from seed 0 of scenarios/replicated_log/lost_message.yaml with
# config.flaw=truncates_to_high_watermark:
#   from 2 faults, 2 requests, 3 nodes, 1.20s, 160 events
#   to   2 faults, 1 request, 3 nodes, 202ms, 36 events
# It fails on every seed.
#   sim replay scenarios/replicated_log/flaws/truncates_to_high_watermark.yaml --seed 0
about: >-
  Reproduces a known bug: a new follower truncates its log to its high watermark, loses committed
  records, and then becomes leader (KIP-101). This violates the `acknowledged_records_durable`
  property.
protocol: replicated_log
nodes: [A, B, C]
config: { flaw: truncates_to_high_watermark }
network: { latency: 1ms }
script:
  - { at: 0s, through: B, do: produce 1 }
faults:
  - crash: B
    at: 40ms
  - crash: C
    at: 40ms
    until: 50ms
run: { for: 210ms, seeds: 0..1 }
expect: { violated: [acknowledged_records_durable] }
