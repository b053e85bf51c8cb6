# one_leader_per_epoch does not hold under the flaw epoch_not_durable: C and B both acted as leader
# in epoch 2.
# Shrunk from seed 0 of scenarios/replicated_log/controller_crashes.yaml with
# config.flaw=epoch_not_durable:
#   from 2 faults, 89 requests, 4 nodes, 1.71s, 825 events
#   to   2 faults, 0 requests, 3 nodes, 205ms, 34 events
# It fails on every seed.
#   sim replay scenarios/replicated_log/flaws/epoch_not_durable.yaml --seed 0
about: >-
  Reproduces a known bug: after a crash, the controller assigns the same epoch to a second leader.
  This violates the `one_leader_per_epoch` property.
protocol: replicated_log
nodes: [A, B, C]
config: { flaw: epoch_not_durable }
network: { latency: 1ms }
faults:
  - crash: B
    at: 2ms
    until: 203ms
  - crash: A
    at: 202ms
    until: 203ms
run: { for: 210ms, seeds: 0..1 }
expect: { violated: [one_leader_per_epoch] }
