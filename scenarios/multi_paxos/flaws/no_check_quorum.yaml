# reply does not hold under the flaw no_check_quorum: c1#1 was not answered: it had been waiting
# for 3100ms when the run ended.
# Shrunk from seed 0 of scenarios/multi_paxos/leader_cannot_receive.yaml with
# config.flaw=no_check_quorum:
#   from 1 fault, 67 requests, 3 nodes, 7.00s, 1,505 events
#   to   1 fault, 1 request, 3 nodes, 4.10s, 313 events
# It fails on every seed.
#   sim replay scenarios/multi_paxos/flaws/no_check_quorum.yaml --seed 0
about: >-
  Reproduces a known bug: a leader that receives no replies does not step down, and its heartbeats
  prevent an election. This violates the `reply` property.
protocol: multi_paxos
nodes: [A, B, C]
config: { flaw: no_check_quorum, election_timeout: 100ms }
network: { latency: 1ms }
clients: { count: 1, timeout: 4s }
script:
  - { at: 1s, by: c1, do: get k3 }
faults:
  - cut: rest -> leader
    at: 0s
run: { for: 4100ms, seeds: 0..1 }
expect: { eventually: { reply: 3s }, violated: [reply] }
