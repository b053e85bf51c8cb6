# no_lost_updates does not hold under the flaw merge_discards_smaller_history: A discarded write 1/B
# to z, although no later write had superseded it.
# Shrunk from seed 0 of scenarios/causal_store/offline_replicas.yaml with
# config.flaw=merge_discards_smaller_history:
#   from 4 faults, 58 requests, 3 nodes, 3.07s, 352 events
#   to   0 faults, 2 requests, 2 nodes, 12.0ms, 15 events
# It fails on every seed.
#   sim replay scenarios/causal_store/flaws/merge_discards_smaller_history.yaml --seed 0
about: >-
  Reproduces a known bug: when two replicas of a key differ, the replica that has seen fewer writes
  is discarded instead of merged. This violates the `no_lost_updates` property.
protocol: causal_store
nodes: [A, B]
config: { flaw: merge_discards_smaller_history }
network: { latency: 10ms }
disk: { fsync: 1ms }
script:
  - { at: 0s, through: B, do: put z 1 }
  - { at: 0s, through: A, do: put z 1 }
run: { for: 13ms, seeds: 0..1 }
expect: { violated: [no_lost_updates] }
