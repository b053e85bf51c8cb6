# replicas_converge does not hold under the flaw no_retransmission: not satisfied within 5s of the
# last fault: A has received 0 updates: count 0, set size 0; B has received 1 update: count 0,
# register 1 @0/B, set size 0.
# Shrunk from seed 0 of scenarios/crdt/offline_shopping_list.yaml with
# config.flaw=no_retransmission:
#   from 2 faults, 59 requests, 3 nodes, 8.00s, 625 events
#   to   1 fault, 1 request, 2 nodes, 5.20s, 110 events
# It fails on every seed.
#   sim replay scenarios/crdt/flaws/no_retransmission.yaml --seed 0
about: >-
  Reproduces a known bug: a delta that is lost in transit is never resent. This violates the
  `replicas_converge` property.
protocol: crdt
nodes: [A, B]
config: { flaw: no_retransmission, anti_entropy: 100ms }
network: { latency: 1ms }
script:
  - { at: 0s, through: B, do: write 1 }
faults:
  - crash: A
    at: 2ms
    until: 102ms
run: { for: 5200ms, seeds: 0..1 }
expect: { eventually: { replicas_converge: 5s }, violated: [replicas_converge] }
