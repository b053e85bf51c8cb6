# hybrid_order does not hold under the flaw restarts_from_wall_clock: event A#2 was stamped
# 0.000ms+1, which is not later than the timestamp of its causal predecessor A#1 (1.000ms+0).
# Shrunk from seed 0 of scenarios/clocks/restarts.yaml with config.flaw=restarts_from_wall_clock:
#   from 3 faults, 244 requests, 3 nodes, 2.28s, 1,352 events
#   to   2 faults, 2 requests, 1 node, 51.0ms, 8 events
# It fails on every seed.
#   sim replay scenarios/clocks/flaws/restarts_from_wall_clock.yaml --seed 0
about: >-
  Reproduces a known bug: after a crash, the hybrid clock is reset to the wall clock, which can move
  it backwards. This violates the `hybrid_order` property.
protocol: clocks
nodes: [A]
config: { flaw: restarts_from_wall_clock }
network: { latency: 1ms }
script:
  - { at: 1ms, through: A, do: work }
  - { at: 51ms, through: A, do: work }
faults:
  - clock_jump: A
    by: -400ms
    at: 40ms
schedule:
  - crash: A
    when: { step: request#1, after_effect: 3 }
    lasting: 50ms
run: { for: 52ms, seeds: 0..1 }
expect: { violated: [hybrid_order] }
