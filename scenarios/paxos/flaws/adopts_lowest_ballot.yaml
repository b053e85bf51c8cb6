# chosen_value_is_stable does not hold under the flaw adopts_lowest_ballot: value 1 was chosen in
# ballot 2/A, but value 2 was proposed in the higher ballot 2/B.
# Shrunk (stopped early) from seed 1 of scenarios/paxos/lost_proposals.yaml with
# config.flaw=adopts_lowest_ballot:
#   from 1 fault, 11 requests, 3 nodes, 814ms, 246 events
#   to   0 faults, 2 requests, 3 nodes, 8 decisions, 71.0ms, 28 events
# It fails on every seed.
#   sim replay scenarios/paxos/flaws/adopts_lowest_ballot.yaml --seed 0
about: >-
  Reproduces a known bug: given two accepted values, a proposer adopts the one with the lower
  ballot. This violates the `chosen_value_is_stable` property.
protocol: paxos
nodes: [A, B, C]
config: { flaw: adopts_lowest_ballot, roles: [proposer, acceptor], timeout: 50ms, back_off: 10ms }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: propose 1 }
  - { at: 0s, through: B, do: propose 2 }
schedule:
  - message: A -> B Prepare#1
    delay: 50ms
  - message: A -> C Prepare#1
    delay: 20ms
  - message: B -> A Accept#1
    delay: 50ms
  - message: B -> C Accept#1
    delay: 100ms
  - message: A -> B Prepare#2
    delay: 50ms
  - message: B -> A Prepare#2
    delay: 20ms
  - message: B -> C Prepare#2
    delay: 100ms
  - message: C -> A Promise#1
    delay: 20ms
run: { for: 72ms, seeds: 0..1 }
expect: { violated: [chosen_value_is_stable] }
