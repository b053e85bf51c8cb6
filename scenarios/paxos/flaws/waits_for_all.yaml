# reply does not hold under the flaw waits_for_all: c1#1 was not answered: it had been waiting for
# 5100ms when the run ended.
# Shrunk from seed 0 of scenarios/paxos/proposer_cannot_receive.yaml with config.flaw=waits_for_all:
#   from 1 fault, 5 requests, 5 nodes, 8.00s, 2,041 events
#   to   1 fault, 1 request, 3 nodes, 5.10s, 237 events
# It fails on every seed.
#   sim replay scenarios/paxos/flaws/waits_for_all.yaml --seed 0
about: >-
  Reproduces a known bug: a proposer waits for all acceptors, so no value is chosen while any
  acceptor is down or unreachable. This violates the `reply` property.
protocol: paxos
nodes: [A, B, C]
config: { flaw: waits_for_all }
network: { latency: 1ms }
clients: { count: 1, timeout: 10s }
script:
  - { at: 0s, by: c1, do: propose 1 }
faults:
  - cut: B,C -> A
    at: 0s
run: { for: 5100ms, seeds: 0..1 }
expect: { eventually: { reply: 5s }, violated: [reply] }
