# validity does not hold under the flaw reports_unproposed_value: A decided 1, which no client
# proposed.
# Shrunk from seed 0 of scenarios/ben_or/single_proposal.yaml with
# config.flaw=reports_unproposed_value:
#   from 0 faults, 1 request, 3 nodes, 13.0ms, 10 events
#   to   0 faults, 0 requests, 1 node, 0ns, 1 event
# It fails on every seed.
#   sim replay scenarios/ben_or/flaws/reports_unproposed_value.yaml --seed 0
about: >-
  Reproduces a known bug: a node that has no proposal reports the value 1, even if no client
  proposed it. This violates the `validity` property.
protocol: ben_or
nodes: [A]
config: { flaw: reports_unproposed_value }
network: { latency: 1ms }
run: { for: 1ns, seeds: 0..1 }
expect: { violated: [validity] }
