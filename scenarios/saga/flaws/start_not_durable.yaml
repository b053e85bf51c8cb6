# sagas_terminate does not hold under the flaw start_not_durable: not satisfied within 3326ms of the
# last fault: trip c1#1 has reservations at only some of the services.
# Shrunk from seed 1 of scenarios/saga/crashes.yaml with config.flaw=start_not_durable:
#   from 29 faults, 88 requests, 4 nodes, 12.0s, 2,782 events
#   to   1 fault, 1 request, 3 nodes, 3.60s, 13 events
# It fails on every seed.
#   sim replay scenarios/saga/flaws/start_not_durable.yaml --seed 0
about: >-
  Reproduces a known bug: a restarted coordinator forgets the trips that were in progress, and never
  completes or rolls back their bookings. This violates the `sagas_terminate` property.
protocol: saga
nodes: [Agency, Flight, Hotel]
config: { flaw: start_not_durable }
network: { latency: 1ms }
clients: { count: 1, timeout: 500ms, retry: 250ms }
script:
  - { at: 0s, by: c1, do: book k75 }
schedule:
  - crash: Agency
    when: { step: request#1, after_effect: 3 }
    lasting: 260ms
run: { for: 3600ms, seeds: 0..1 }
expect: { eventually: { sagas_terminate: 3326129689ns }, violated: [sagas_terminate] }
