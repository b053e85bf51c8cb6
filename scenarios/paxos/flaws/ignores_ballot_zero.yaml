# agreement does not hold under the flaw ignores_ballot_zero: value 1 was chosen in ballot 0/A, but
# value 2 was chosen in ballot 1/A.
# Shrunk from seed 0 of scenarios/paxos/two_proposers.yaml with config.flaw=ignores_ballot_zero:
#   from 0 faults, 3 requests, 5 nodes, 514ms, 48 events
#   to   0 faults, 2 requests, 2 nodes, 255ms, 17 events
# It fails on every seed.
#   sim replay scenarios/paxos/flaws/ignores_ballot_zero.yaml --seed 0
about: >-
  Reproduces a known bug: a value accepted in ballot 0 is treated as not accepted. This violates the
  `agreement` property.
protocol: paxos
nodes: [A, B]
config: { flaw: ignores_ballot_zero }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: propose 1 }
  - { at: 1ms, through: B, do: propose 2 }
run: { for: 260ms, seeds: 0..1 }
expect: { violated: [agreement] }
