# agreement does not hold under the flaw ballots_not_unique: value 1 was chosen in ballot 1/A, but
# value 2 was chosen in ballot 1/A.
# Shrunk from seed 0 of scenarios/paxos/duelling_proposers.yaml with config.flaw=ballots_not_unique:
#   from 0 faults, 5 requests, 5 nodes, 99.1ms, 131 events
#   to   0 faults, 2 requests, 2 nodes, 12.0ms, 13 events
# It fails on every seed.
#   sim replay scenarios/paxos/flaws/ballots_not_unique.yaml --seed 0
about: >-
  Reproduces a known bug: ballots are plain numbers, so acceptors may promise the same ballot to two
  proposers. This violates the `agreement` property.
protocol: paxos
nodes: [A, B]
config: { flaw: ballots_not_unique }
network: { latency: 4ms }
script:
  - { at: 0s, through: A, do: propose 1 }
  - { at: 0s, through: B, do: propose 2 }
run: { for: 13ms, seeds: 0..1 }
expect: { violated: [agreement] }
