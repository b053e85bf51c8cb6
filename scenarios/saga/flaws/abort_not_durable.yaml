# all_or_nothing does not hold under the flaw abort_not_durable: trip c1#1 was booked, but Flight
# held no reservation for it.
# Shrunk from seed 9 of scenarios/saga/crashes.yaml with config.flaw=abort_not_durable:
#   from 24 faults, 36 requests, 4 nodes, 3.03s, 911 events
#   to   1 fault, 1 request, 2 nodes, 4 decisions, 53.0ms, 12 events
# It fails on every seed.
#   sim replay scenarios/saga/flaws/abort_not_durable.yaml --seed 0
about: >-
  Reproduces a known bug: a restarted coordinator resumes a trip that it was compensating, while a
  service is still undoing its step. This violates the `all_or_nothing` property.
protocol: saga
nodes: [Agency, Flight]
config: { flaw: abort_not_durable, retry: 30ms, attempts: 1 }
network: { latency: 1ms }
script:
  - { at: 0s, through: Flight, do: book k4 }
faults:
  - crash: Agency
    at: 50ms
    until: 52ms
schedule:
  - message: Agency -> Flight Do#1
    delay: 10ms
  - message: Flight -> Agency Done#1
    delay: 28ms
  - message: Flight -> Agency Undone#1
    delay: 10ms
  - message: c1 -> Agency request#1
    delay: 15ms
run: { for: 54ms, seeds: 0..1 }
expect: { violated: [all_or_nothing] }
