# returned_value_is_chosen does not hold under the flaw returns_unchosen_value: A returned value 1
# for c1#1, although that value had not been chosen.
# Shrunk from seed 0 of scenarios/paxos/two_proposers.yaml with config.flaw=returns_unchosen_value:
#   from 0 faults, 2 requests, 5 nodes, 64.8ms, 71 events
#   to   0 faults, 2 requests, 2 nodes, 1 decision, 43.0ms, 19 events
# It fails on every seed.
#   sim replay scenarios/paxos/flaws/returns_unchosen_value.yaml --seed 0
about: >-
  Reproduces a known bug: a node returns the value that the client proposed, even if a different
  value was chosen. This violates the `returned_value_is_chosen` property.
protocol: paxos
nodes: [A, B]
config: { flaw: returns_unchosen_value }
network: { latency: 1ms }
disk: { fsync: 10ms }
script:
  - { at: 0ms, through: A, do: propose 1 }
  - { at: 10ms, through: B, do: propose 2 }
schedule:
  - choice: A Retry#2
    is: 40ms
run: { for: 44ms, seeds: 0..1 }
expect: { violated: [returned_value_is_chosen] }
