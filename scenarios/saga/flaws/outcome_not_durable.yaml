# all_or_nothing does not hold under the flaw outcome_not_durable: trip c1#1 was booked, but Car
# held no reservation for it.
# Shrunk from seed 3 of scenarios/saga/crashes.yaml with config.flaw=outcome_not_durable:
#   from 29 faults, 26 requests, 4 nodes, 2.53s, 733 events
#   to   2 faults, 1 request, 2 nodes, 25.0ms, 14 events
# It fails on every seed.
#   sim replay scenarios/saga/flaws/outcome_not_durable.yaml --seed 0
about: >-
  Reproduces a known bug: the coordinator confirms a booking to the client, but after a crash it
  runs the saga again and the booking fails. This violates the `all_or_nothing` property.
protocol: saga
nodes: [Agency, Car]
config: { flaw: outcome_not_durable, retry: 20ms, attempts: 1 }
network: { latency: 1ms }
script:
  - { at: 0s, through: Agency, do: book k67 }
faults:
  - crash: Agency
    at: 3ms
    until: 4ms
  - crash: Car
    at: 3ms
    until: 20ms
run: { for: 26ms, seeds: 0..1 }
expect: { violated: [all_or_nothing] }
