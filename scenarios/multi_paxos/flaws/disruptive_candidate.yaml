# reply does not hold under the flaw disruptive_candidate: c2#1 get k4 was not answered (outcome:
# unknown).
# Shrunk from seed 2 of scenarios/multi_paxos/follower_cannot_receive.yaml with
# config.flaw=disruptive_candidate and clients.timeout=3s:
#   from 1 fault, 71 requests, 3 nodes, 7.00s, 2,532 events
#   to   1 fault, 2 requests, 3 nodes, 3.10s, 281 events
# It fails on every seed.
#   sim replay scenarios/multi_paxos/flaws/disruptive_candidate.yaml --seed 0
about: >-
  Reproduces a known bug: a candidate that cannot receive messages keeps starting higher ballots,
  which deposes every leader. This violates the `reply` property.
protocol: multi_paxos
nodes: [A, B, C]
config: { flaw: disruptive_candidate, election_timeout: 150ms }
network: { latency: 1ms }
clients: { count: 1, timeout: 3s }
script:
  - { at: 0s, by: c1, do: get k4 }
  - { at: 100ms, through: B, do: get k4 }
faults:
  - cut: rest -> follower
    at: 0s
run: { for: 3100ms, seeds: 0..1 }
expect: { eventually: { reply: 2s }, violated: [reply] }
