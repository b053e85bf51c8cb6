# exponential_backoff does not hold under the flaw no_backoff: the back-off after attempt 1 of c1#1
# was 0s, but should have been 0s..100ms.
# Shrunk from seed 0 of scenarios/circuit_breaker/lossy.yaml with config.flaw=no_backoff:
#   from 0 faults, 9 requests, 4 nodes, 307ms, 18 events
#   to   0 faults, 1 request, 2 nodes, 1 decision, 201ms, 7 events
# It fails on every seed.
#   sim replay scenarios/circuit_breaker/flaws/no_backoff.yaml --seed 0
about: >-
  Reproduces a known bug: a failed call is retried immediately, which puts even more load on an
  overloaded service. This violates the `exponential_backoff` property.
protocol: circuit_breaker
nodes: [Bank, Shop]
config: { flaw: no_backoff }
network: { latency: 1ms }
script:
  - { at: 0s, through: Bank, do: pay }
schedule:
  - message: Shop -> Bank Pay#1
    drop: true
run: { for: 210ms, seeds: 0..1 }
expect: { violated: [exponential_backoff] }
