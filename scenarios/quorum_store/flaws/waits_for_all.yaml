# reply does not hold under the flaw waits_for_all: c1#1 put z 1 was not answered (outcome:
# unknown).
# Shrunk from seed 0 of scenarios/quorum_store/node_cannot_receive.yaml with
# config.flaw=waits_for_all:
#   from 1 fault, 27 requests, 3 nodes, 3.09s, 545 events
#   to   1 fault, 1 request, 3 nodes, 2.00s, 114 events
# It fails on every seed.
#   sim replay scenarios/quorum_store/flaws/waits_for_all.yaml --seed 0
about: >-
  Reproduces a known bug: a request waits for all nodes, so a single node that is down or
  unreachable blocks the store. This violates the `reply` property.
protocol: quorum_store
nodes: [A, B, C]
config: { flaw: waits_for_all }
network: { latency: 10ms }
script:
  - { at: 1s, through: B, do: put z 1 }
faults:
  - cut: B,C -> A
    at: 0s
run: { for: 2100ms, seeds: 0..1 }
expect: { eventually: { reply: 1s }, violated: [reply] }
