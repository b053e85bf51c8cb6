# no_resurrected_values does not hold under the flaw no_tombstone: A restored x = 1 (write
# 1/A) after learning that this value had been overwritten.
# Shrunk from seed 0 of scenarios/causal_store/offline_replicas.yaml with config.flaw=no_tombstone:
#   from 4 faults, 108 requests, 3 nodes, 6.31s, 747 events
#   to   0 faults, 2 requests, 1 node, 11.0ms, 8 events
# It fails on every seed.
#   sim replay scenarios/causal_store/flaws/no_tombstone.yaml --seed 0
about: >-
  Reproduces a known bug: a node keeps no record of deleted keys, so a stale replica brings their
  values back. This violates the `no_resurrected_values` property.
protocol: causal_store
nodes: [A]
config: { flaw: no_tombstone }
network: { latency: 10ms }
disk: { fsync: 1ms }
clients: { count: 1 }
script:
  - { at: 0s, through: A, do: delete x }
  - { at: 0s, by: c1, do: put x 1 }
run: { for: 12ms, seeds: 0..1 }
expect: { violated: [no_resurrected_values] }
