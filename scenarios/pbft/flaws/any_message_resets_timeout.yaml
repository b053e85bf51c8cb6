# reply does not hold under the flaw any_message_resets_timeout: c1#1 put k4 1 was not answered
# (outcome: no reply).
# Shrunk from seed 0 of scenarios/pbft/primary_cannot_receive.yaml with
# config.flaw=any_message_resets_timeout:
#   from 1 fault, 71 requests, 4 nodes, 10.4s, 4,201 events
#   to   1 fault, 1 request, 3 nodes, 7.50s, 535 events
# It fails on every seed.
#   sim replay scenarios/pbft/flaws/any_message_resets_timeout.yaml --seed 0
about: >-
  Reproduces a known bug: a backup does not time out while the primary keeps sending messages, even
  if no requests are served. This violates the `reply` property.
protocol: pbft
nodes: [A, B, C]
config: { flaw: any_message_resets_timeout }
network: { latency: 1ms }
script:
  - { at: 6500ms, through: B, do: put k4 1 }
faults:
  - cut: rest -> primary
    at: 0s
run: { for: 7600ms, seeds: 0..1 }
expect: { eventually: { reply: 5s }, violated: [reply] }
