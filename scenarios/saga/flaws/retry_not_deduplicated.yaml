# at_most_once_steps does not hold under the flaw retry_not_deduplicated: Flight made a second
# reservation for trip c1#1.
# Shrunk from seed 0 of scenarios/saga/lossy.yaml with config.flaw=retry_not_deduplicated:
#   from 0 faults, 4 requests, 4 nodes, 269ms, 24 events
#   to   0 faults, 1 request, 2 nodes, 1 decision, 2.00ms, 8 events
# It fails on every seed.
#   sim replay scenarios/saga/flaws/retry_not_deduplicated.yaml --seed 0
about: >-
  Reproduces a known bug: a service performs its step again when it receives a duplicate request.
  This violates the `at_most_once_steps` property.
protocol: saga
nodes: [Agency, Flight]
config: { flaw: retry_not_deduplicated }
network: { latency: 1ms }
script:
  - { at: 0s, through: Flight, do: book y }
schedule:
  - message: Agency -> Flight Do#1
    delay: 1ms
    copy: 1ms
run: { for: 2100us, seeds: 0..1 }
expect: { violated: [at_most_once_steps] }
