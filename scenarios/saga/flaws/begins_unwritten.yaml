# settled does not hold under the flaw begins_unwritten: not satisfied within 3326ms of the last
# fault: trip c1#1 has reservations at only some of the services.
# Shrunk from seed 1 of scenarios/saga/crashes.yaml with config.flaw=begins_unwritten:
#   from 29 faults, 88 requests, 4 nodes, 12.0s, 2,782 events
#   to   1 fault, 1 request, 3 nodes, 3.60s, 13 events
# It fails on every seed.
#   sim replay scenarios/saga/flaws/begins_unwritten.yaml --seed 0
about: >-
  Reproduces a known bug: a restarted coordinator forgets the trips that were in progress, and never
  completes or rolls back their bookings. This violates the `settled` property.
protocol: saga
nodes: [Agency, Flight, Hotel]
config: { flaw: begins_unwritten }
network: { latency: 1ms }
clients: { count: 1, timeout: 500ms }
script:
  - { at: 0s, by: c1, do: book k75 }
schedule:
  - crash: Agency
    when: { step: request#1, after_effect: 3 }
    lasting: 260ms
run: { for: 3600ms, seeds: 0..1 }
expect: { eventually: { settled: 3326129689ns }, violated: [settled] }
