# lamport_order does not hold under the flaw receipt_does_not_tick: event A#1 was stamped 1, which
# is not later than the timestamp of its causal predecessor B#1 (1).
# Shrunk from seed 0 of scenarios/clocks/clock_skew.yaml with config.flaw=receipt_does_not_tick:
#   from 3 faults, 7 requests, 3 nodes, 1.05s, 37 events
#   to   0 faults, 1 request, 2 nodes, 1.00ms, 6 events
# It fails on every seed.
#   sim replay scenarios/clocks/flaws/receipt_does_not_tick.yaml --seed 0
about: >-
  Reproduces a known bug: receiving a message does not advance the Lamport clock, so the send and
  receive events can have the same timestamp. This violates the `lamport_order` property.
protocol: clocks
nodes: [A, B]
config: { flaw: receipt_does_not_tick }
network: { latency: 1ms }
script:
  - { at: 0s, through: B, do: send A }
run: { for: 1100us, seeds: 0..1 }
expect: { violated: [lamport_order] }
