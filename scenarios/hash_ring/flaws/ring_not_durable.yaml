# one_owner_per_key does not hold under the flaw ring_not_durable: A and D both served x at the same
# time.
# Shrunk from seed 3 of scenarios/hash_ring/crashes.yaml with config.flaw=ring_not_durable:
#   from 17 faults, 672 requests, 5 nodes, 6.35s, 4,289 events
#   to   1 fault, 3 requests, 5 nodes, 10.5ms, 58 events
# It fails on every seed.
#   sim replay scenarios/hash_ring/flaws/ring_not_durable.yaml --seed 0
about: >-
  Reproduces a known bug: the new ring is not written to disk, so after a crash a node serves keys
  that it no longer owns. This violates the `one_owner_per_key` property.
protocol: hash_ring
nodes: [Keeper, A, B, C, D]
config: { flaw: ring_not_durable }
network: { latency: 1ms }
clients: { count: 3 }
script:
  - { at: 0s, through: Keeper, do: put x 1 }
  - { at: 0s, through: Keeper, do: remove D }
  - { at: 5ms, by: c2, do: add D }
faults:
  - crash: A
    at: 10ms
    until: 10500us
run: { for: 11ms, seeds: 0..1 }
expect: { violated: [one_owner_per_key] }
