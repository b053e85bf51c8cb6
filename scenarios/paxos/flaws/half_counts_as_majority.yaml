# returned_value_is_chosen does not hold under the flaw half_counts_as_majority: A returned value 1
# for c1#1, although that value had not been chosen.
# Shrunk from seed 0 of scenarios/paxos/even_cluster.yaml with config.flaw=half_counts_as_majority:
#   from 1 fault, 2 requests, 4 nodes, 24.1ms, 27 events
#   to   0 faults, 1 request, 2 nodes, 0ns, 4 events
# It fails on every seed.
#   sim replay scenarios/paxos/flaws/half_counts_as_majority.yaml --seed 0
about: >-
  Reproduces a known bug: two of four acceptors count as a majority, so two majorities may not
  overlap. This violates the `returned_value_is_chosen` property.
protocol: paxos
nodes: [A, B]
config: { flaw: half_counts_as_majority }
network: { latency: 1ms }
script:
  - { at: 0ms, through: A, do: propose 1 }
run: { for: 1ns, seeds: 0..1 }
expect: { violated: [returned_value_is_chosen] }
