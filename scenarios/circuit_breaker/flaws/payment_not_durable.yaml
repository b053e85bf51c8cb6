# no_duplicate_payments does not hold under the flaw payment_not_durable: c1#1 was paid a second
# time after the first payment had been confirmed.
# Shrunk from seed 0 of scenarios/circuit_breaker/crashes.yaml with config.flaw=payment_not_durable:
#   from 29 faults, 156 requests, 4 nodes, 2.76s, 1,238 events
#   to   1 fault, 1 request, 2 nodes, 2 decisions, 217ms, 14 events
# It fails on every seed.
#   sim replay scenarios/circuit_breaker/flaws/payment_not_durable.yaml --seed 0
about: >-
  Reproduces a known bug: a payment is confirmed without being written to disk, so the service may
  repeat it after a crash. This violates the `no_duplicate_payments` property.
protocol: circuit_breaker
nodes: [Bank, Shop]
config: { flaw: payment_not_durable }
network: { latency: 1ms }
script:
  - { at: 0s, through: Bank, do: pay }
faults:
  - crash: Bank
    at: 200ms
    until: 205ms
schedule:
  - choice: Shop Again(c1#1)#1
    is: 5ms
  - message: Bank -> Shop Paid#1
    drop: true
run: { for: 220ms, seeds: 0..1 }
expect: { violated: [no_duplicate_payments] }
