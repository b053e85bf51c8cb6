# all_or_nothing does not hold under the flaw timed_out_step_not_compensated: trip c1#1 was rolled
# back, but Flight still held a reservation for it.
# Shrunk from seed 0 of scenarios/saga/lossy.yaml with config.flaw=timed_out_step_not_compensated:
#   from 0 faults, 5 requests, 4 nodes, 461ms, 65 events
#   to   0 faults, 1 request, 2 nodes, 1 decision, 100ms, 6 events
# It fails on every seed.
#   sim replay scenarios/saga/flaws/timed_out_step_not_compensated.yaml --seed 0
about: >-
  Reproduces a known bug: if a service performs its step but its reply is lost, the step is never
  compensated. This violates the `all_or_nothing` property.
protocol: saga
nodes: [Agency, Flight]
config: { flaw: timed_out_step_not_compensated, attempts: 1 }
network: { latency: 1ms }
script:
  - { at: 0s, through: Agency, do: book x }
schedule:
  - message: Flight -> Agency Done#1
    drop: true
run: { for: 110ms, seeds: 0..1 }
expect: { violated: [all_or_nothing] }
