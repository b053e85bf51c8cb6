# learned does not hold under the flaw accepts_only_above_promise: not satisfied within 3s of the
# last fault: A has not learned a value.
# Shrunk from seed 0 of scenarios/paxos/duelling_proposers.yaml with
# config.flaw=accepts_only_above_promise:
#   from 0 faults, 5 requests, 5 nodes, 4.00s, 1,653 events
#   to   0 faults, 1 request, 1 node, 3.00s, 15 events
# It fails on every seed.
#   sim replay scenarios/paxos/flaws/accepts_only_above_promise.yaml --seed 0
about: >-
  Reproduces a known bug: an acceptor accepts only ballots higher than the one it promised, so no
  value is chosen. This violates the `learned` property.
protocol: paxos
nodes: [A]
config: { flaw: accepts_only_above_promise }
network: { latency: 4ms }
script:
  - { at: 2s, through: A, do: propose 1 }
run: { for: 3s, seeds: 0..1 }
expect: { eventually: { learned: 3s }, violated: [learned] }
