# patience_returns does not hold under the flaw stays_patient: after c1#1 was executed, C used a
# view-change timeout of 800ms instead of resetting it to 400ms.
# Shrunk from seed 0 of scenarios/pbft/dead_primary.yaml with config.flaw=stays_patient:
#   from 1 fault, 43 requests, 4 nodes, 1.83s, 1,571 events
#   to   1 fault, 2 requests, 3 nodes, 655ms, 77 events
# It fails on every seed.
#   sim replay scenarios/pbft/flaws/stays_patient.yaml --seed 0
about: >-
  Reproduces a known bug: a backup doubles its timeout each time it expires, and never resets it.
  This violates the `patience_returns` property.
protocol: pbft
nodes: [A, B, C]
config: { flaw: stays_patient }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: delete k3 }
  - { at: 500ms, through: C, do: delete k3 }
faults:
  - crash: A
    at: 0s
run: { for: 660ms, seeds: 0..1 }
expect: { violated: [patience_returns] }
