# first_committer_wins does not hold under the flaw locks_not_exclusive: key k3 was written by two
# concurrent transactions, with start and commit timestamps (@1, @3) and (@2, @4).
# Shrunk from seed 0 of scenarios/percolator/contention_without_faults.yaml with
# config.flaw=locks_not_exclusive:
#   from 0 faults, 9 requests, 3 nodes, 167ms, 114 events
#   to   0 faults, 2 requests, 1 node, 9.00ms, 21 events
# It fails on every seed.
#   sim replay scenarios/percolator/flaws/locks_not_exclusive.yaml --seed 0
about: >-
  Reproduces a known bug: two transactions may lock the same key, and one overwrites the other. This
  violates the `first_committer_wins` property.
protocol: percolator
nodes: [A]
config: { flaw: locks_not_exclusive }
network: { latency: 1ms }
clients: { count: 2 }
script:
  - { at: 0s, by: c2, do: append k3 }
  - { at: 0s, by: c1, do: append k3 }
run: { for: 9100us, seeds: 0..1 }
expect: { violated: [first_committer_wins] }
