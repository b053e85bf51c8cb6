# strong_convergence does not hold under the flaw ties_broken_by_arrival: A and B had received the
# same edits, but their texts differed: "HelloWorld" and "WorldHello".
# Shrunk from seed 0 of scenarios/shared_text/concurrent_words.yaml with
# config.flaw=ties_broken_by_arrival:
#   from 1 fault, 4 requests, 2 nodes, 2.04s, 42 events
#   to   0 faults, 2 requests, 2 nodes, 10.0ms, 12 events
# It fails on every seed.
#   sim replay scenarios/shared_text/flaws/ties_broken_by_arrival.yaml --seed 0
about: >-
  Reproduces a known bug: letters typed at the same position are ordered by arrival, which differs
  between nodes. This violates the `strong_convergence` property.
protocol: shared_text
nodes: [A, B]
config: { flaw: ties_broken_by_arrival }
network: { latency: 10ms }
script:
  - { at: 0s, through: A, do: type Hello at 1 }
  - { at: 0s, through: B, do: type World at 1 }
run: { for: 11ms, seeds: 0..1 }
expect: { violated: [strong_convergence] }
