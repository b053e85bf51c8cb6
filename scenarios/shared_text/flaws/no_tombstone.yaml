# insertion_order_preserved does not hold under the flaw no_tombstone: A displayed the letter `b` in
# a different place from where it had been typed.
# Shrunk from seed 0 of scenarios/shared_text/offline_replicas.yaml with config.flaw=no_tombstone:
#   from 4 faults, 16 requests, 3 nodes, 914ms, 126 events
#   to   0 faults, 3 requests, 1 node, 3.00ms, 12 events
# It fails on every seed.
#   sim replay scenarios/shared_text/flaws/no_tombstone.yaml --seed 0
about: >-
  Reproduces a known bug: an erased letter leaves no tombstone, although other users may still type
  next to it. This violates the `insertion_order_preserved` property.
protocol: shared_text
nodes: [A]
config: { flaw: no_tombstone }
network: { latency: 10ms }
disk: { fsync: 1ms }
script:
  - { at: 0s, through: A, do: type b1 at 3 }
  - { at: 0s, through: A, do: erase 2 at 1 }
  - { at: 2ms, through: A, do: type b1 at 2 }
run: { for: 3100us, seeds: 0..1 }
expect: { violated: [insertion_order_preserved] }
