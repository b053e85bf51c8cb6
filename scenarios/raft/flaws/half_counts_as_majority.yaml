# one_leader_per_term does not hold under the flaw half_counts_as_majority: A and B are both leader
# of term 1.
# Shrunk from seed 0 of scenarios/raft/even_cluster.yaml with config.flaw=half_counts_as_majority:
#   from 1 fault, 3 requests, 4 nodes, 232ms, 97 events
#   to   0 faults, 0 requests, 2 nodes, 100ms, 4 events
# It fails on every seed.
#   sim replay scenarios/raft/flaws/half_counts_as_majority.yaml --seed 0
about: >-
  Reproduces a known bug: half of an even number of voters counts as a majority. This violates the
  `one_leader_per_term` property.
protocol: raft
nodes: [A, B]
config: { flaw: half_counts_as_majority, election_timeout: 100ms }
network: { latency: 1ms }
run: { for: 110ms, seeds: 0..1 }
expect: { violated: [one_leader_per_term] }
