# hybrid_order does not hold under the flaw hybrid_ignores_local_counter: event C#2 was stamped
# 50.000ms+1, which is not later than the timestamp of its causal predecessor C#1 (50.000ms+1).
# Shrunk from seed 0 of scenarios/clocks/clock_skew.yaml with
# config.flaw=hybrid_ignores_local_counter:
#   from 3 faults, 15 requests, 3 nodes, 1.12s, 83 events
#   to   0 faults, 2 requests, 3 nodes, 2.00ms, 11 events
# It fails on every seed.
#   sim replay scenarios/clocks/flaws/hybrid_ignores_local_counter.yaml --seed 0
about: >-
  Reproduces a known bug: the hybrid counter continues from the sender's counter, even when the
  receiver's time is later. This violates the `hybrid_order` property.
protocol: clocks
nodes:
  - name: A
    clock: { skew: +50ms }
  - B
  - C
config: { flaw: hybrid_ignores_local_counter }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: send C }
  - { at: 1ms, through: B, do: send C }
run: { for: 2100us, seeds: 0..1 }
expect: { violated: [hybrid_order] }
