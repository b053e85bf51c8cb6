# replicas_converge does not hold under the flaw restart_drops_unsent_deltas: not satisfied within
# 5s of the last fault: A has received 1 update: count 0, set size 0; B has received 0 updates:
# count 0, set size 0.
# Shrunk from seed 0 of scenarios/crdt/offline_shopping_list.yaml with
# config.flaw=restart_drops_unsent_deltas:
#   from 2 faults, 59 requests, 3 nodes, 8.00s, 638 events
#   to   1 fault, 1 request, 2 nodes, 5.10s, 57 events
# It fails on every seed.
#   sim replay scenarios/crdt/flaws/restart_drops_unsent_deltas.yaml --seed 0
about: >-
  Reproduces a known bug: a restarted replica sends only its new changes, so its earlier changes
  never propagate. This violates the `replicas_converge` property.
protocol: crdt
nodes: [A, B]
config: { flaw: restart_drops_unsent_deltas }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: remove k4 }
faults:
  - crash: A
    at: 1ms
    until: 2ms
run: { for: 5100ms, seeds: 0..1 }
expect: { eventually: { replicas_converge: 5s }, violated: [replicas_converge] }
