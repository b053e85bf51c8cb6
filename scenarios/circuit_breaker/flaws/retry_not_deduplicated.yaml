# no_duplicate_payments does not hold under the flaw retry_not_deduplicated: c1#1 was paid a second
# time after the first payment had been confirmed.
# Shrunk from seed 0 of scenarios/circuit_breaker/lossy.yaml with
# config.flaw=retry_not_deduplicated:
#   from 0 faults, 16 requests, 4 nodes, 598ms, 103 events
#   to   0 faults, 1 request, 2 nodes, 1 decision, 22.0ms, 12 events
# It fails on every seed.
#   sim replay scenarios/circuit_breaker/flaws/retry_not_deduplicated.yaml --seed 0
about: >-
  Reproduces a known bug: if a reply is lost and the call is retried, the service makes the payment
  twice. This violates the `no_duplicate_payments` property.
protocol: circuit_breaker
nodes: [Bank, Shop]
config: { flaw: retry_not_deduplicated }
network: { latency: 1ms }
script:
  - { at: 0s, through: Bank, do: pay }
schedule:
  - message: Shop -> Bank Pay#1
    delay: 1ms
    copy: 1ms
run: { for: 23ms, seeds: 0..1 }
expect: { violated: [no_duplicate_payments] }
