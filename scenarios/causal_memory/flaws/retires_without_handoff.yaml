# handoff_before_retiring does not hold under the flaw retires_without_handoff: A retired before any
# remaining node had received all of its writes: [].
# Shrunk (stopped early) from seed 0 of scenarios/causal_memory/joins_and_leaves.yaml with
# config.flaw=retires_without_handoff and nodes=[A, B] and clients=~ and faults=~ and
# network={latency: 10ms} and script=[{at: 0s, through: A, do: put x 1}, {at: 2ms, through: A, do:
# retire}] and run.for=1s and expect={always: [handoff_before_retiring]}:
#   from 0 faults, 2 requests, 2 nodes, 2.00ms, 8 events
#   to   0 faults, 1 request, 1 node, 0ns, 3 events
# Some choices are random: it fails on 40 of the first 40 seeds.
#   sim replay scenarios/causal_memory/flaws/retires_without_handoff.yaml --seed 0
about: >-
  Reproduces a known bug: a node retires immediately, even if it holds the only copy of some writes.
  This violates the `handoff_before_retiring` property.
protocol: causal_memory
nodes: [A]
config: { flaw: retires_without_handoff }
network: { latency: 10ms }
script:
  - { at: 0s, through: A, do: retire }
run: { for: 1ns, seeds: 0..1 }
expect: { violated: [handoff_before_retiring] }
