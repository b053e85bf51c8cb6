# lamport_order does not hold under the flaw orders_by_wall_clock: event B#1 was stamped 4000000,
# which is not later than the timestamp of its causal predecessor A#1 (10000000).
# Shrunk from seed 0 of scenarios/clocks/causality_inversions.yaml with
# config.flaw=orders_by_wall_clock:
#   from 0 faults, 6 requests, 5 nodes, 1.07s, 22 events
#   to   0 faults, 1 request, 2 nodes, 4.00ms, 6 events
# It fails on every seed.
#   sim replay scenarios/clocks/flaws/orders_by_wall_clock.yaml --seed 0
about: >-
  Reproduces a known bug: events are ordered by wall-clock time, which can put an effect before its
  cause. This violates the `lamport_order` property.
protocol: clocks
nodes:
  - name: A
    clock: { skew: +10ms }
  - B
config: { flaw: orders_by_wall_clock }
network: { latency: 4ms }
script:
  - { at: 0s, through: A, do: send B }
run: { for: 4ms, seeds: 0..1 }
expect: { violated: [lamport_order] }
