# all_or_nothing does not hold under the flaw step_not_durable: trip c1#1 was booked, but Car held
# no reservation for it.
# Shrunk from seed 0 of scenarios/saga/crashes.yaml with config.flaw=step_not_durable:
#   from 27 faults, 27 requests, 4 nodes, 2.31s, 867 events
#   to   1 fault, 1 request, 2 nodes, 3.00ms, 9 events
# It fails on every seed.
#   sim replay scenarios/saga/flaws/step_not_durable.yaml --seed 0
about: >-
  Reproduces a known bug: a service confirms its step before it is on disk, and loses it in a crash.
  This violates the `all_or_nothing` property.
protocol: saga
nodes: [Agency, Car]
config: { flaw: step_not_durable }
network: { latency: 1ms }
script:
  - { at: 0s, through: Agency, do: book z }
faults:
  - crash: Car
    at: 2ms
    until: 3ms
run: { for: 3100us, seeds: 0..1 }
expect: { violated: [all_or_nothing] }
