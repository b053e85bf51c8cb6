# acknowledged_is_kept does not hold under the flaw one_follower_suffices: D became leader in epoch
# 3, but was missing records up to offset 0 that had been confirmed to c1#1 in epoch 1.
# Shrunk from seed 0 of scenarios/replicated_log/last_one_left.yaml with
# config.flaw=one_follower_suffices:
#   from 2 faults, 3 requests, 4 nodes, 1.20s, 250 events
#   to   2 faults, 1 request, 4 nodes, 202ms, 46 events
# It fails on every seed.
#   sim replay scenarios/replicated_log/flaws/one_follower_suffices.yaml --seed 0
about: >-
  Reproduces a known bug: the high watermark advances before all in-sync replicas have the record.
  This violates the `acknowledged_is_kept` property.
protocol: replicated_log
nodes: [A, B, C, D]
config: { flaw: one_follower_suffices }
network: { latency: 1ms }
script:
  - { at: 0s, through: B, do: produce 1 }
faults:
  - cut: B -> D
    at: 0s
  - crash: B,C
    at: 50ms
run: { for: 210ms, seeds: 0..1 }
expect: { violated: [acknowledged_is_kept] }
