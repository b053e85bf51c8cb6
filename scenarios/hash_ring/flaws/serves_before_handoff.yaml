# one_owner_per_key does not hold under the flaw serves_before_handoff: A and D both served x at the
# same time.
# Shrunk from seed 0 of scenarios/hash_ring/churn.yaml with config.flaw=serves_before_handoff:
#   from 0 faults, 60 requests, 5 nodes, 1.76s, 589 events
#   to   0 faults, 2 requests, 5 nodes, 1.00ms, 11 events
# It fails on every seed.
#   sim replay scenarios/hash_ring/flaws/serves_before_handoff.yaml --seed 0
about: >-
  Reproduces a known bug: the new owner of a key serves it immediately, while the old owner is still
  serving it. This violates the `one_owner_per_key` property.
protocol: hash_ring
nodes: [Keeper, A, B, C, D]
config: { flaw: serves_before_handoff }
network: { latency: 1ms }
script:
  - { at: 0s, through: Keeper, do: remove D }
  - { at: 0s, through: D, do: cas x 1 2 }
run: { for: 1100us, seeds: 0..1 }
expect: { violated: [one_owner_per_key] }
