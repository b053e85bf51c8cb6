# circuits_eventually_close does not hold under the flaw probe_not_retried: not satisfied within
# 5785ms of the last fault: Cafe is waiting for an answer before it calls again.
# Shrunk from seed 0 of scenarios/circuit_breaker/pauses.yaml with config.flaw=probe_not_retried:
#   from 10 faults, 779 requests, 4 nodes, 13.0s, 2,780 events
#   to   1 fault, 2 requests, 2 nodes, 3 decisions, 6.90s, 31 events
# It fails on every seed.
#   sim replay scenarios/circuit_breaker/flaws/probe_not_retried.yaml --seed 0
about: >-
  Reproduces a known bug: if the probe call is lost, the caller never calls the service again. This
  violates the `circuits_eventually_close` property.
protocol: circuit_breaker
nodes: [Bank, Cafe]
config: { flaw: probe_not_retried, failure_threshold: 1 }
network: { latency: 1ms }
clients: { count: 1 }
script:
  - { at: 0s, through: Bank, do: pay }
  - { at: 700ms, by: c1, do: pay }
faults:
  - pause: Cafe
    at: 950ms
schedule:
  - choice: Cafe Again(c1#1)#1
    is: 50ms
  - message: Bank -> Cafe Paid#1
    drop: true
  - message: Cafe -> Bank Pay#2
    drop: true
run: { for: 6900ms, seeds: 0..1 }
expect: { eventually: { circuits_eventually_close: 5785205899ns }, violated: [circuits_eventually_close] }
