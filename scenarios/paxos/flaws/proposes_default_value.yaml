# validity does not hold under the flaw proposes_default_value: c1#1 returned value 0, which no
# client had proposed.
# Shrunk from seed 0 of scenarios/paxos/crashes.yaml with config.flaw=proposes_default_value:
#   from 33 faults, 92 requests, 5 nodes, 5.00s, 727 events
#   to   0 faults, 1 request, 1 node, 51.0ms, 5 events
# It fails on every seed.
#   sim replay scenarios/paxos/flaws/proposes_default_value.yaml --seed 0
about: >-
  Reproduces a known bug: a proposer with no client request proposes a default value when a learner
  queries it. This violates the `validity` property.
protocol: paxos
nodes: [A]
config: { flaw: proposes_default_value, timeout: 50ms, back_off: 1ms, learner_timeout: 50ms }
network: { latency: 1ms }
script:
  - { at: 50ms, through: A, do: propose 1 }
run: { for: 51ms, seeds: 0..1 }
expect: { violated: [validity] }
