# hybrid_is_max_wall_time does not hold under the flaw counter_never_reset: event A#1 was stamped
# 0.500ms+1, but its logical counter should be at most 0.
# Shrunk from seed 0 of scenarios/clocks/clock_skew.yaml with config.flaw=counter_never_reset:
#   from 3 faults, 1 request, 3 nodes, 1.02s, 6 events
#   to   0 faults, 1 request, 1 node, 500us, 3 events
# It fails on every seed.
#   sim replay scenarios/clocks/flaws/counter_never_reset.yaml --seed 0
about: >-
  Reproduces a known bug: the hybrid counter is not reset when the wall clock advances, so it grows
  until it overflows. This violates the `hybrid_is_max_wall_time` property.
protocol: clocks
nodes: [A]
config: { flaw: counter_never_reset }
network: { latency: 1ms }
script:
  - { at: 500us, through: A, do: work }
run: { for: 510us, seeds: 0..1 }
expect: { violated: [hybrid_is_max_wall_time] }
