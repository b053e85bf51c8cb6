# all_or_nothing does not hold under the flaw runs_step_after_compensation: trip c1#1 was rolled
# back, but Flight still held a reservation for it.
# Shrunk from seed 0 of scenarios/saga/lossy.yaml with config.flaw=runs_step_after_compensation:
#   from 0 faults, 4 requests, 4 nodes, 326ms, 43 events
#   to   0 faults, 1 request, 2 nodes, 1 decision, 200ms, 9 events
# It fails on every seed.
#   sim replay scenarios/saga/flaws/runs_step_after_compensation.yaml --seed 0
about: >-
  Reproduces a known bug: a delayed request makes a service perform a step that was already
  compensated. This violates the `all_or_nothing` property.
protocol: saga
nodes: [Agency, Flight]
config: { flaw: runs_step_after_compensation, attempts: 1 }
network: { latency: 20ms }
script:
  - { at: 0s, through: Agency, do: book x }
schedule:
  - message: Agency -> Flight Do#1
    delay: 200ms
run: { for: 210ms, seeds: 0..1 }
expect: { violated: [all_or_nothing] }
