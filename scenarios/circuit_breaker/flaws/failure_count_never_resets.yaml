# opens_only_at_threshold does not hold under the flaw failure_count_never_resets: Shop opened its
# circuit when the count of consecutive failures was 1, but the threshold is 3.
# Shrunk from seed 0 of scenarios/circuit_breaker/lossy.yaml with
# config.flaw=failure_count_never_resets:
#   from 0 faults, 22 requests, 4 nodes, 867ms, 198 events
#   to   0 faults, 2 requests, 2 nodes, 4 decisions, 420ms, 25 events
# It fails on every seed.
#   sim replay scenarios/circuit_breaker/flaws/failure_count_never_resets.yaml --seed 0
about: >-
  Reproduces a known bug: a successful call does not reset the failure count, so occasional failures
  eventually open the circuit. This violates the `opens_only_at_threshold` property.
protocol: circuit_breaker
nodes: [Bank, Shop]
config: { flaw: failure_count_never_resets }
network: { latency: 1ms }
script:
  - { at: 0s, through: Shop, do: pay }
  - { at: 0s, through: Bank, do: pay }
schedule:
  - choice: Shop Again(c2#1)#1
    is: 20ms
  - message: Shop -> Bank Pay#1
    drop: true
  - message: Shop -> Bank Pay#2
    drop: true
  - message: Shop -> Bank Pay#3
    drop: true
run: { for: 430ms, seeds: 0..1 }
expect: { violated: [opens_only_at_threshold] }
