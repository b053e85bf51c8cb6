# linear_history does not hold under the flaw no_compare_and_swap: catalogue replaced snapshot 1
# with snapshot 2, which was based on snapshot 0.
# Shrunk (stopped early) from seed 0 of scenarios/table_commits/flaws/no_compare_and_swap.yaml:
#   from 0 faults, 2 requests, 4 nodes, 7.00ms, 24 events
#   to   0 faults, 2 requests, 4 nodes, 7.00ms, 24 events
# Some choices are random: it fails on 40 of the first 40 seeds.
#   sim replay scenarios/table_commits/flaws/no_compare_and_swap.yaml --seed 0
about: >-
  Reproduces a known bug: the catalogue accepts every commit without checking for conflicts, so
  concurrent commits are lost. This violates the `linear_history` property.
protocol: table_commits
nodes: [catalogue, store, A, B]
config: { flaw: no_compare_and_swap }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: append x }
  - { at: 0s, through: B, do: append y }
run: { for: 7000001ns, seeds: 0..1 }
expect: { violated: [linear_history] }
