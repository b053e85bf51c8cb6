# chosen_value_is_stable does not hold under the flaw stale_promises_counted: value 1 was chosen in
# ballot 3/A, but value 2 was proposed in the higher ballot 3/B.
# Shrunk from seed 42 of scenarios/paxos/lost_proposals.yaml with
# config.flaw=stale_promises_counted:
#   from 1 fault, 3 requests, 3 nodes, 254ms, 57 events
#   to   0 faults, 2 requests, 3 nodes, 150ms, 30 events
# It fails on every seed.
#   sim replay scenarios/paxos/flaws/stale_promises_counted.yaml --seed 0
about: >-
  Reproduces a known bug: a proposer counts promises for its earlier ballots towards its current
  ballot. This violates the `chosen_value_is_stable` property.
protocol: paxos
nodes: [A, B, C]
config: { flaw: stale_promises_counted, timeout: 50ms, back_off: 10ms }
network: { latency: 50ms }
script:
  - { at: 0s, through: A, do: propose 1 }
  - { at: 0s, through: B, do: propose 2 }
run: { for: 160ms, seeds: 0..1 }
expect: { violated: [chosen_value_is_stable] }
