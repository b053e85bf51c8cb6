# acknowledged_is_chosen does not hold under the flaw half_counts_as_majority: B replied to c1#1,
# whose command had not been chosen.
# Shrunk from seed 0 of scenarios/multi_paxos/even_cluster.yaml with
# config.flaw=half_counts_as_majority:
#   from 1 fault, 3 requests, 4 nodes, 215ms, 73 events
#   to   0 faults, 1 request, 2 nodes, 103ms, 22 events
# It fails on every seed.
#   sim replay scenarios/multi_paxos/flaws/half_counts_as_majority.yaml --seed 0
about: >-
  Reproduces a known bug: exactly half of the nodes count as a majority, so two halves can choose
  different logs. This violates the `acknowledged_is_chosen` property.
protocol: multi_paxos
nodes: [A, B]
config: { flaw: half_counts_as_majority, election_timeout: 100ms }
network: { latency: 1ms }
script:
  - { at: 40ms, through: A, do: cas k4 1 2 }
run: { for: 110ms, seeds: 0..1 }
expect: { violated: [acknowledged_is_chosen] }
