# replicas_converge does not hold under the flaw no_retransmission: not satisfied within 2500ms of
# the last fault: A stores ""; B stores "b60".
# Shrunk from seed 0 of scenarios/shared_text/offline_replicas.yaml with
# config.flaw=no_retransmission:
#   from 4 faults, 157 requests, 3 nodes, 10.0s, 1,069 events
#   to   1 fault, 1 request, 2 nodes, 2.60s, 61 events
# It fails on every seed.
#   sim replay scenarios/shared_text/flaws/no_retransmission.yaml --seed 0
about: >-
  Reproduces a known bug: lost edits are not sent again, so a node that was disconnected never
  receives them. This violates the `replicas_converge` property.
protocol: shared_text
nodes: [A, B]
config: { flaw: no_retransmission }
network: { latency: 10ms }
disk: { fsync: 1ms }
script:
  - { at: 0s, through: B, do: type b60 at 1 }
faults:
  - crash: A
    at: 0s
    until: 15ms
run: { for: 2600ms, seeds: 0..1 }
expect: { eventually: { replicas_converge: 2500ms }, violated: [replicas_converge] }
