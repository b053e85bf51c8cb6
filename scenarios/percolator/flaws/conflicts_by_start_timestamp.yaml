# first_committer_wins does not hold under the flaw conflicts_by_start_timestamp: key z was written
# by two concurrent transactions, with start and commit timestamps (@1, @3) and (@2, @4).
# Shrunk from seed 0 of scenarios/percolator/contention_without_faults.yaml with
# config.flaw=conflicts_by_start_timestamp:
#   from 0 faults, 7 requests, 3 nodes, 115ms, 61 events
#   to   0 faults, 2 requests, 1 node, 9.00ms, 21 events
# It fails on every seed.
#   sim replay scenarios/percolator/flaws/conflicts_by_start_timestamp.yaml --seed 0
about: >-
  Reproduces a known bug: write conflicts are detected by start timestamp instead of commit
  timestamp, which causes lost updates. This violates the `first_committer_wins` property.
protocol: percolator
nodes: [A]
config: { flaw: conflicts_by_start_timestamp }
network: { latency: 1ms }
clients: { count: 1 }
script:
  - { at: 0s, by: c1, do: 'append z,k3' }
  - { at: 5ms, through: A, do: 'append z,k3' }
run: { for: 9100us, seeds: 0..1 }
expect: { violated: [first_committer_wins] }
