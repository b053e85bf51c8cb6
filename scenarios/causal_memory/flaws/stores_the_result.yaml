# nothing_unseen_is_lost does not hold under the flaw stores_the_result: A discarded write 1/A to x,
# although no client had read and then overwritten it.
# Shrunk (stopped early) from seed 0 of scenarios/causal_memory/dark_or_light.yaml with
# config.flaw=stores_the_result and faults=~ and script=[{at: 0s, through: A, do: put x 1}, {at:
# 100ms, through: B, do: put x 2}, {at: 200ms, through: B, do: put x 3}] and run.for=1s and
# clients={count: 1} and script=[{at: 0s, through: A, do: put x 1}, {at: 100ms, by: c1, do: put x
# 2}, {at: 200ms, by: c1, do: put x 3}] and expect={always: [nothing_unseen_is_lost]}:
#   from 0 faults, 2 requests, 2 nodes, 111ms, 14 events
#   to   0 faults, 2 requests, 1 node, 10.0ms, 6 events
# Some choices are random: it fails on 40 of the first 40 seeds.
#   sim replay scenarios/causal_memory/flaws/stores_the_result.yaml --seed 0
about: >-
  Reproduces a known bug: a node that resolves a conflict for a reply also stores the result, under
  the ID of one of the conflicting writes. This violates the `nothing_unseen_is_lost` property.
protocol: causal_memory
nodes: [A]
config: { flaw: stores_the_result }
network: { latency: 10ms }
clients: { count: 1 }
script:
  - { at: 0s, through: A, do: put x 1 }
  - { at: 0s, by: c1, do: put x 2 }
run: { for: 11000001ns, seeds: 0..1 }
expect: { violated: [nothing_unseen_is_lost] }
