# no_calls_during_cooldown does not hold under the flaw cooldown_by_wall_clock: Shop waited only
# 29ms before calling the service, but the cool-down period is 500ms.
# Shrunk from seed 0 of scenarios/circuit_breaker/clock_jumps.yaml with
# config.flaw=cooldown_by_wall_clock:
#   from 3 faults, 139 requests, 4 nodes, 2.51s, 972 events
#   to   2 faults, 2 requests, 2 nodes, 2 decisions, 480ms, 20 events
# It fails on every seed.
#   sim replay scenarios/circuit_breaker/flaws/cooldown_by_wall_clock.yaml --seed 0
about: >-
  Reproduces a known bug: the cool-down is measured with the wall clock, so it ends early when that
  clock jumps forward. This violates the `no_calls_during_cooldown` property.
protocol: circuit_breaker
nodes: [Bank, Shop]
config: { flaw: cooldown_by_wall_clock }
network: { latency: 1ms }
script:
  - { at: 0s, through: Bank, do: pay }
  - { at: 0s, through: Shop, do: pay }
faults:
  - pause: Bank
    at: 0s
  - clock_jump: Shop
    by: +1s
    at: 480ms
schedule:
  - choice: Shop Again(c2#1)#1
    is: 20ms
  - choice: Shop Again(c2#1)#2
    is: 60ms
run: { for: 490ms, seeds: 0..1 }
expect: { violated: [no_calls_during_cooldown] }
