# no_calls_during_cooldown does not hold under the flaw unlimited_half_open_probes: Shop waited only 1ms
# before calling the service, but the cool-down period is 200ms.
# Shrunk from seed 0 of scenarios/circuit_breaker/pauses.yaml with config.flaw=unlimited_half_open_probes:
#   from 10 faults, 37 requests, 4 nodes, 640ms, 194 events
#   to   0 faults, 3 requests, 2 nodes, 1 decision, 406ms, 20 events
# It fails on every seed.
#   sim replay scenarios/circuit_breaker/flaws/unlimited_half_open_probes.yaml --seed 0
about: >-
  Reproduces a known bug: when the cool-down ends, all waiting calls are sent at once instead of a
  single probe. This violates the `no_calls_during_cooldown` property.
protocol: circuit_breaker
nodes: [Bank, Shop]
config: { flaw: unlimited_half_open_probes, failure_threshold: 1, cooldown: 200ms }
network: { latency: 1ms }
script:
  - { at: 0s, through: Bank, do: pay }
  - { at: 405ms, through: Bank, do: pay }
  - { at: 405ms, through: Shop, do: pay }
schedule:
  - message: Shop -> Bank Pay#1
    drop: true
run: { for: 410ms, seeds: 0..1 }
expect: { violated: [no_calls_during_cooldown] }
