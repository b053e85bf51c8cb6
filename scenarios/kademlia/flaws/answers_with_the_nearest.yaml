# returned_was_stored does not hold under the flaw answers_with_the_nearest: c1#2 looked up document
# 2 and received document 1.
# Shrunk from seed 1 of scenarios/kademlia/dies.yaml with config.flaw=answers_with_the_nearest:
#   from 3 faults, 944 requests, 12 nodes, 20.0s, 10,588 events
#   to   0 faults, 2 requests, 1 node, 7ns, 8 events
# It fails on every seed.
#   sim replay scenarios/kademlia/flaws/answers_with_the_nearest.yaml --seed 0
about: >-
  Reproduces a known bug: a node returns the document with the nearest key instead of the requested
  one. This violates the `returned_was_stored` property.
protocol: kademlia
nodes: [A]
config: { flaw: answers_with_the_nearest }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: store 1 }
  - { at: 0s, through: A, do: find 2 }
run: { for: 7ns, seeds: 0..1 }
expect: { violated: [returned_was_stored] }
