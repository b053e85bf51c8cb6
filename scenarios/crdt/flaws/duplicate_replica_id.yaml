# unique_update_ids does not hold under the flaw duplicate_replica_id: node2 assigned the update ID
# 1/node1 to c2#1, but that ID already belonged to c1#1.
# Shrunk from seed 0 of scenarios/crdt/partitioned_counter.yaml with
# config.flaw=duplicate_replica_id:
#   from 1 fault, 3 requests, 3 nodes, 101ms, 15 events
#   to   0 faults, 2 requests, 2 nodes, 0ns, 6 events
# It fails on every seed.
#   sim replay scenarios/crdt/flaws/duplicate_replica_id.yaml --seed 0
about: >-
  Reproduces a known bug: two replicas use the same counter entry, so concurrent increments of 4 and
  3 yield 4 instead of 7. This violates the `unique_update_ids` property.
protocol: crdt
nodes: [node1, node2]
config: { flaw: duplicate_replica_id }
network: { latency: 1ms }
script:
  - { at: 0s, through: node1, do: increment 1 }
  - { at: 0s, through: node2, do: increment 1 }
run: { for: 1ns, seeds: 0..1 }
expect: { violated: [unique_update_ids] }
