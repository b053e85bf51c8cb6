# all_delivered does not hold under the flaw no_retransmission: lost element: c1#1 added 1, but it
# is missing from c2#1 and from every later read:
#   c1#1 broadcast 1: ok
#   c2#1 messages finally: []
# Shrunk from seed 0 of scenarios/maelstrom/broadcast.yaml with config.flaw=no_retransmission:
#   from 2 faults, 134 requests, 9 nodes, 20.0s, 956 events
#   to   1 fault, 2 requests, 2 nodes, 3.10s, 10 events
# It fails on every seed.
#   sim replay scenarios/maelstrom/flaws/no_retransmission.yaml --seed 0
about: >-
  Reproduces a known bug: a message is sent to the other nodes only once, and is not resent if it is
  lost. This violates the `all_delivered` property.
protocol: maelstrom
nodes: [n3, n4]
config: { flaw: no_retransmission }
network: { latency: 1ms }
script:
  - { at: 0s, through: n3, do: broadcast 1 }
  - { at: 1001ms, through: n4, do: messages finally }
faults:
  - partition: n3 | n4
    at: 0s
    until: 1ms
run: { for: 3100ms, seeds: 0..1 }
expect: { violated: [all_delivered] }
