# chains_converge does not hold under the flaw never_fetches_missing_parent: not satisfied within 4h
# of the last fault: A and B are mining on different chains (2 chains in total).
# Shrunk from seed 0 of scenarios/nakamoto/partition.yaml with
# config.flaw=never_fetches_missing_parent:
#   from 1 fault, 106 requests, 4 nodes, 108,159s, 2,129 events
#   to   1 fault, 0 requests, 2 nodes, 3 decisions, 14,712s, 10 events
# It fails on every seed.
#   sim replay scenarios/nakamoto/flaws/never_fetches_missing_parent.yaml --seed 0
about: >-
  Reproduces a known bug: a node that receives an orphan block does not request its missing parent.
  This violates the `chains_converge` property.
protocol: nakamoto
nodes: [A, B]
config: { flaw: never_fetches_missing_parent }
network: { latency: 100ms }
faults:
  - partition: A | B
    at: 0s
    until: 31500ms
schedule:
  - choice: A Found#1
    is: 11518s
  - choice: B Found#1
    is: 31s
  - choice: B Found#2
    is: 3230s
run: { for: 15000s, seeds: 0..1 }
expect: { eventually: { chains_converge: 4h }, violated: [chains_converge] }
