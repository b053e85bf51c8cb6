# at_most_once_writes does not hold under the flaw retry_not_deduplicated: A executed write c1#1 a
# second time.
# Shrunk from seed 0 of scenarios/causal_store/lossy.yaml with config.flaw=retry_not_deduplicated:
#   from 0 faults, 6 requests, 3 nodes, 221ms, 38 events
#   to   0 faults, 1 request, 1 node, 1 decision, 101ms, 5 events
# It fails on every seed.
#   sim replay scenarios/causal_store/flaws/retry_not_deduplicated.yaml --seed 0
about: >-
  Reproduces a known bug: a retried write is executed again, and restores a value that had been
  overwritten. This violates the `at_most_once_writes` property.
protocol: causal_store
nodes: [A]
config: { flaw: retry_not_deduplicated }
network: { latency: 1ms }
clients: { count: 1, retry: 100ms }
script:
  - { at: 0s, by: c1, do: put y 1 }
schedule:
  - message: A -> c1 reply#1
    drop: true
run: { for: 110ms, seeds: 0..1 }
expect: { violated: [at_most_once_writes] }
