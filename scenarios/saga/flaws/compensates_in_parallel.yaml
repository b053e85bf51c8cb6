# reverse_compensation_order does not hold under the flaw compensates_in_parallel: Flight cancelled
# its reservation for trip c1#2 before Hotel did, although steps must be undone in reverse order.
# Shrunk from seed 0 of scenarios/saga/contention_without_faults.yaml with
# config.flaw=compensates_in_parallel:
#   from 0 faults, 20 requests, 4 nodes, 599ms, 264 events
#   to   0 faults, 2 requests, 4 nodes, 13.0ms, 22 events
# It fails on every seed.
#   sim replay scenarios/saga/flaws/compensates_in_parallel.yaml --seed 0
about: >-
  Reproduces a known bug: all steps are compensated at once, so an earlier one may be undone before
  a later one. This violates the `reverse_compensation_order` property.
protocol: saga
nodes:
  - Agency
  - Flight
  - Hotel
  - name: Car
    config: { seats: 1 }
config: { flaw: compensates_in_parallel }
network: { latency: 1ms }
script:
  - { at: 0s, through: Agency, do: book z }
  - { at: 0s, through: Agency, do: book z }
run: { for: 14ms, seeds: 0..1 }
expect: { violated: [reverse_compensation_order] }
