# no_early_timeouts does not hold under the flaw times_out_early: request c1#1 (`acquire y within
# 500ms`) timed out after only 112500us.
# Shrunk from seed 107 of scenarios/lock_service/contention_without_faults.yaml with
# config.flaw=times_out_early:
#   from 0 faults, 156 requests, 4 nodes, 16.0s, 4,313 events
#   to   0 faults, 2 requests, 2 nodes, 1 decision, 120ms, 41 events
# It fails on every seed.
#   sim replay scenarios/lock_service/flaws/times_out_early.yaml --seed 0
about: >-
  Reproduces a known bug: a timeout in milliseconds is interpreted as microseconds, so requests time
  out almost immediately. This violates the `no_early_timeouts` property.
protocol: lock_service
nodes: [A, B]
config: { flaw: times_out_early }
network: { latency: 1ms }
script:
  - { at: 0s, through: B, do: acquire y within 500ms }
  - { at: 0s, through: A, do: acquire y within 500ms }
schedule:
  - choice: B Election#1
    is: 100ms
run: { for: 120ms, seeds: 0..1 }
expect: { violated: [no_early_timeouts] }
