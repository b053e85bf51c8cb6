# add_wins does not hold under the flaw ignores_repeated_add: k3 is missing from the set on B,
# although no removal received there cancels its addition (1/B).
# Shrunk from seed 0 of scenarios/crdt/offline_replicas.yaml with config.flaw=ignores_repeated_add:
#   from 4 faults, 56 requests, 3 nodes, 3.04s, 392 events
#   to   0 faults, 3 requests, 2 nodes, 411ms, 24 events
# It fails on every seed.
#   sim replay scenarios/crdt/flaws/ignores_repeated_add.yaml --seed 0
about: >-
  Reproduces a known bug: adding an element that is already present does nothing, so a concurrent
  removal wins. This violates the `add_wins` property.
protocol: crdt
nodes: [A, B]
config: { flaw: ignores_repeated_add }
network: { latency: 10ms }
disk: { fsync: 1ms }
script:
  - { at: 0s, through: A, do: add k3 }
  - { at: 300ms, through: A, do: remove k3 }
  - { at: 300ms, through: B, do: add k3 }
run: { for: 420ms, seeds: 0..1 }
expect: { violated: [add_wins] }
