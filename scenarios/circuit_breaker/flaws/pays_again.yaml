# paid_once does not hold under the flaw pays_again: c1#1 was paid a second time after the first
# payment had been confirmed.
# Shrunk from seed 0 of scenarios/circuit_breaker/lossy.yaml with config.flaw=pays_again:
#   from 0 faults, 16 requests, 4 nodes, 598ms, 103 events
#   to   0 faults, 1 request, 2 nodes, 1 decision, 22.0ms, 12 events
# It fails on every seed.
#   sim replay scenarios/circuit_breaker/flaws/pays_again.yaml --seed 0
about: >-
  Reproduces a known bug: if a reply is lost and the call is retried, the service makes the payment
  twice. This violates the `paid_once` property.
protocol: circuit_breaker
nodes: [Bank, Shop]
config: { flaw: pays_again }
network: { latency: 1ms }
script:
  - { at: 0s, through: Bank, do: pay }
schedule:
  - message: Shop -> Bank Pay#1
    delay: 1ms
    copy: 1ms
run: { for: 23ms, seeds: 0..1 }
expect: { violated: [paid_once] }
