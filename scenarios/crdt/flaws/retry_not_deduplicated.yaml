# at_most_once_updates does not hold under the flaw retry_not_deduplicated: A applied c1#1 a second
# time.
# Shrunk from seed 0 of scenarios/crdt/lossy.yaml with config.flaw=retry_not_deduplicated:
#   from 0 faults, 5 requests, 4 nodes, 293ms, 56 events
#   to   0 faults, 1 request, 1 node, 1 decision, 220ms, 6 events
# It fails on every seed.
#   sim replay scenarios/crdt/flaws/retry_not_deduplicated.yaml --seed 0
about: >-
  Reproduces a known bug: a request whose reply was lost is applied again when the client retries
  it. This violates the `at_most_once_updates` property.
protocol: crdt
nodes: [A]
config: { flaw: retry_not_deduplicated }
network: { latency: 20ms }
clients: { count: 1, retry: 200ms }
script:
  - { at: 0s, by: c1, do: add y }
schedule:
  - message: A -> c1 reply#1
    drop: true
run: { for: 230ms, seeds: 0..1 }
expect: { violated: [at_most_once_updates] }
