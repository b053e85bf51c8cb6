# promises_are_kept does not hold under the flaw promise_not_durable: A forgot its promise for
# ballot 1/B.
# Shrunk from seed 0 of scenarios/multi_paxos/swarm.yaml with config.flaw=promise_not_durable:
#   from 30 faults, 21 requests, 4 nodes, 8.42s, 870 events
#   to   1 fault, 0 requests, 2 nodes, 111ms, 11 events
# It fails on every seed.
#   sim replay scenarios/multi_paxos/flaws/promise_not_durable.yaml --seed 0
about: >-
  Reproduces a known bug: a node sends its promise before it is durable, so a crash can lose it.
  This violates the `promises_are_kept` property.
protocol: multi_paxos
nodes: [A, B]
config: { flaw: promise_not_durable, election_timeout: 100ms }
network: { latency: 1ms }
faults:
  - crash: A
    at: 110ms
    until: 111ms
run: { for: 230ms, seeds: 0..1 }
expect: { violated: [promises_are_kept] }
