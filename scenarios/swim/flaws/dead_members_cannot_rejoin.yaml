# accuracy does not hold under the flaw dead_members_cannot_rejoin: not satisfied within 5s of the
# last fault: A believes that B is dead.
# Shrunk from seed 0 of scenarios/swim/paused.yaml with config.flaw=dead_members_cannot_rejoin:
#   from 1 fault, 0 requests, 5 nodes, 9.00s, 977 events
#   to   1 fault, 0 requests, 2 nodes, 6.50s, 235 events
# It fails on every seed.
#   sim replay scenarios/swim/flaws/dead_members_cannot_rejoin.yaml --seed 0
about: >-
  Reproduces a known bug: a declaration of death is final, and a member that was only slow never
  comes back. This violates the `accuracy` property.
protocol: swim
nodes: [A, B]
config: { flaw: dead_members_cannot_rejoin }
network: { latency: 1ms }
faults:
  - pause: B
    at: 0s
    until: 1500ms
run: { for: 6600ms, seeds: 0..1 }
expect: { eventually: { accuracy: 5s }, violated: [accuracy] }
