# causal_visibility does not hold under the flaw applies_before_dependencies: B made a write visible
# before its dependencies: the write was `y = 2 (2/A) after 1/A`, but B had applied only the writes
# [].
# Shrunk (stopped early) from seed 0 of scenarios/causal_memory/cross_key_dependency.yaml with
# config.flaw=applies_before_dependencies:
#   from 0 faults, 2 requests, 2 nodes, 1 decision, 1.10s, 14 events
#   to   0 faults, 2 requests, 2 nodes, 1 decision, 2.00ms, 11 events
# Some choices are random: it fails on 40 of the first 40 seeds.
#   sim replay scenarios/causal_memory/flaws/applies_before_dependencies.yaml --seed 0
about: >-
  Reproduces a known bug: a node applies each write on arrival, and discards earlier writes that
  arrive late as stale. This violates the `causal_visibility` property.
protocol: causal_memory
nodes: [A, B]
config: { flaw: applies_before_dependencies, anti_entropy: 5s }
network: { latency: 1ms }
script:
  - { at: 1ms, through: A, do: put x 1 }
  - { at: 1ms, through: A, do: put y 2 }
schedule:
  - message: A -> B Writes#1
    delay: 1s
run: { for: 4000001ns, seeds: 0..1 }
expect: { violated: [causal_visibility] }
