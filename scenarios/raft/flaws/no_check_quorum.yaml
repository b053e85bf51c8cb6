# reply does not hold under the flaw no_check_quorum: c1#2 get x was not answered (outcome:
# unknown).
# Shrunk from seed 0 of scenarios/raft/leader_cannot_receive.yaml with config.flaw=no_check_quorum:
#   from 1 fault, 186 requests, 3 nodes, 9.01s, 3,313 events
#   to   1 fault, 2 requests, 3 nodes, 1 decision, 7.00s, 601 events
# It fails on every seed.
#   sim replay scenarios/raft/flaws/no_check_quorum.yaml --seed 0
about: >-
  Reproduces a known bug: a leader that receives no replies does not step down, and its heartbeats
  prevent an election. This violates the `reply` property.
protocol: raft
nodes: [A, B, C]
config: { flaw: no_check_quorum, election_timeout: 100ms..200ms, pre_vote: true }
network: { latency: 1ms }
clients: { count: 1, timeout: 5s }
script:
  - { at: 996500us, by: c1, do: put x 1 }
  - { at: 1100ms, by: c1, do: get x }
faults:
  - cut: B,C -> A
    at: 1s
schedule:
  - choice: A Election#1
    is: 50ms
run: { for: 7s, seeds: 0..1 }
expect: { eventually: { reply: 4s }, violated: [reply] }
