# no_false_conflict does not hold under the flaw retried_commit_conflicts: c1#4 was refused as a
# conflict, but no other transaction had written x since snapshot @0.
# Shrunk (stopped early) from seed 0 of scenarios/mvcc/flaws/retried_commit_conflicts.yaml:
#   from 0 faults, 2 requests, 2 nodes, 115ms, 26 events
#   to   0 faults, 2 requests, 2 nodes, 115ms, 26 events
# Some choices are random: it fails on each of 100 seeds.
#   sim replay scenarios/mvcc/flaws/retried_commit_conflicts.yaml --seed 0
about: >-
  Reproduces a known bug: if the reply to a successful commit is lost, the retry is refused as a
  conflict. This violates the `no_false_conflict` property.
protocol: mvcc
nodes: [A, B]
config: { flaw: retried_commit_conflicts }
network: { latency: 10ms }
clients: { retry: 5ms }
script:
  - { at: 0ms, through: B, do: put x 1 }
  - { at: 100ms, through: B, do: commit }
run: { for: 115000001ns, seeds: 0..1 }
expect: { violated: [no_false_conflict] }
