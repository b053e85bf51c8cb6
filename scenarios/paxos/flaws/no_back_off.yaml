# learned does not hold under the flaw no_back_off: not satisfied within 3s of the last fault: A has
# not learned a value.
# Shrunk from seed 0 of scenarios/paxos/duelling_proposers.yaml with config.flaw=no_back_off:
#   from 0 faults, 5 requests, 5 nodes, 4.00s, 13,407 events
#   to   0 faults, 2 requests, 2 nodes, 3.00s, 661 events
# It fails on every seed.
#   sim replay scenarios/paxos/flaws/no_back_off.yaml --seed 0
about: >-
  Reproduces a known bug: a preempted proposer starts a higher ballot immediately, so proposers duel
  forever. This violates the `learned` property.
protocol: paxos
nodes: [A, B]
config: { flaw: no_back_off }
network: { latency: 4ms }
script:
  - { at: 2s, through: A, do: propose 1 }
  - { at: 2s, through: B, do: propose 1 }
run: { for: 3s, seeds: 0..1 }
expect: { eventually: { learned: 3s }, violated: [learned] }
