# no_lost_updates does not hold under the flaw overwrites_concurrent_values: A discarded write 1/A
# to z, although no later write had superseded it.
# Shrunk from seed 0 of scenarios/causal_store/offline_replicas.yaml with
# config.flaw=overwrites_concurrent_values:
#   from 4 faults, 13 requests, 3 nodes, 701ms, 82 events
#   to   0 faults, 2 requests, 1 node, 11.0ms, 8 events
# It fails on every seed.
#   sim replay scenarios/causal_store/flaws/overwrites_concurrent_values.yaml --seed 0
about: >-
  Reproduces a known bug: a write replaces all stored values of its key, including those that its
  client had not seen. This violates the `no_lost_updates` property.
protocol: causal_store
nodes: [A]
config: { flaw: overwrites_concurrent_values }
network: { latency: 10ms }
disk: { fsync: 1ms }
clients: { count: 1 }
script:
  - { at: 0s, through: A, do: put z 1 }
  - { at: 0s, by: c1, do: put z 1 }
run: { for: 12ms, seeds: 0..1 }
expect: { violated: [no_lost_updates] }
