# hybrid_drift_bounded does not hold under the flaw no_max_offset_check: event B#1 was stamped
# 1:00:00.000+1, which is 3599999ms ahead of its node's wall clock.
# Shrunk from seed 0 of scenarios/clocks/clock_far_ahead.yaml with config.flaw=no_max_offset_check:
#   from 0 faults, 13 requests, 3 nodes, 226ms, 77 events
#   to   0 faults, 1 request, 2 nodes, 1.00ms, 6 events
# It fails on every seed.
#   sim replay scenarios/clocks/flaws/no_max_offset_check.yaml --seed 0
about: >-
  Reproduces a known bug: any timestamp is accepted, so one wall clock that is far ahead drags every
  hybrid clock forward. This violates the `hybrid_drift_bounded` property.
protocol: clocks
nodes:
  - name: A
    clock: { skew: +1h }
  - B
config: { flaw: no_max_offset_check }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: send B }
run: { for: 1ms, seeds: 0..1 }
expect: { violated: [hybrid_drift_bounded] }
