# all_or_nothing does not hold under the flaw compensation_not_retried: trip c1#1 was rolled back,
# but Flight still held a reservation for it.
# Shrunk from seed 1 of scenarios/saga/lossy.yaml with config.flaw=compensation_not_retried:
#   from 0 faults, 6 requests, 4 nodes, 615ms, 98 events
#   to   0 faults, 1 request, 2 nodes, 2 decisions, 200ms, 7 events
# It fails on every seed.
#   sim replay scenarios/saga/flaws/compensation_not_retried.yaml --seed 0
about: >-
  Reproduces a known bug: a compensation request is sent only once, so the reservation is never
  cancelled if that message is lost. This violates the `all_or_nothing` property.
protocol: saga
nodes: [Agency, Flight]
config: { flaw: compensation_not_retried, attempts: 1 }
network: { latency: 1ms }
script:
  - { at: 0s, through: Agency, do: book z }
schedule:
  - message: Agency -> Flight Undo#1
    drop: true
  - message: Flight -> Agency Done#1
    drop: true
run: { for: 210ms, seeds: 0..1 }
expect: { violated: [all_or_nothing] }
