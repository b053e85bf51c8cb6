# one_owner_per_key does not hold under the flaw overlapping_ring_changes: A and D both served x at
# the same time.
# Shrunk from seed 0 of scenarios/hash_ring/churn.yaml with config.flaw=overlapping_ring_changes:
#   from 0 faults, 184 requests, 5 nodes, 6.21s, 2,069 events
#   to   0 faults, 3 requests, 5 nodes, 1 decision, 6.00ms, 44 events
# It fails on every seed.
#   sim replay scenarios/hash_ring/flaws/overlapping_ring_changes.yaml --seed 0
about: >-
  Reproduces a known bug: the ring changes again during a transfer, so keys are lost or end up on
  two nodes. This violates the `one_owner_per_key` property.
protocol: hash_ring
nodes: [Keeper, A, B, C, D]
config: { flaw: overlapping_ring_changes }
network: { latency: 1ms }
script:
  - { at: 0s, through: Keeper, do: remove D }
  - { at: 0s, through: A, do: remove C }
  - { at: 5ms, through: A, do: put x 1 }
schedule:
  - message: Keeper -> D Ring#1
    drop: true
run: { for: 6100us, seeds: 0..1 }
expect: { violated: [one_owner_per_key] }
