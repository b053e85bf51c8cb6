# opens_only_at_threshold does not hold under the flaw client_errors_open_circuit: Caller opened its
# circuit when the count of consecutive failures was 0, but the threshold is 1.
# Shrunk from seed 4 of scenarios/circuit_breaker/invalid_requests.yaml with
# config.flaw=client_errors_open_circuit:
#   from 1 fault, 2 requests, 2 nodes, 181ms, 10 events
#   to   1 fault, 1 request, 2 nodes, 1 decision, 1.00ms, 7 events
# It fails on every seed.
#   sim replay scenarios/circuit_breaker/flaws/client_errors_open_circuit.yaml --seed 0
about: >-
  Reproduces a known bug: a caller's own errors count as failures, so invalid requests open the
  circuit to a healthy service. This violates the `opens_only_at_threshold` property.
protocol: circuit_breaker
nodes: [Service, Caller]
config: { flaw: client_errors_open_circuit, failure_threshold: 1 }
network: { latency: 1ms }
script:
  - { at: 0s, through: Service, do: pay }
faults:
  - buggify: invalid_request
    at: 0s
schedule:
  - choice: Caller#1
    is: 1
run: { for: 2100us, seeds: 0..1 }
expect: { violated: [opens_only_at_threshold] }
