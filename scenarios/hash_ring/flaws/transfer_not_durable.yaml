# rebalancing_completes does not hold under the flaw transfer_not_durable: not satisfied within
# 6110ms of the last fault: C is still transferring keys to or from {B}.
# Shrunk from seed 1 of scenarios/hash_ring/crashes.yaml with config.flaw=transfer_not_durable:
#   from 19 faults, 146 requests, 5 nodes, 14.0s, 3,289 events
#   to   1 fault, 1 request, 3 nodes, 6.20s, 14 events
# It fails on every seed.
#   sim replay scenarios/hash_ring/flaws/transfer_not_durable.yaml --seed 0
about: >-
  Reproduces a known bug: transferred keys are acknowledged before they are durable, so a crash can
  lose them. This violates the `rebalancing_completes` property.
protocol: hash_ring
nodes: [Keeper, B, C]
config: { flaw: transfer_not_durable }
network: { latency: 1ms }
script:
  - { at: 0s, through: Keeper, do: remove B }
faults:
  - crash: C
    at: 3ms
    until: 4ms
run: { for: 6200ms, seeds: 0..1 }
expect: { eventually: { rebalancing_completes: 6110151847ns }, violated: [rebalancing_completes] }
