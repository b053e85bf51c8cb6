# at_most_once_writes does not hold under the flaw retry_not_deduplicated: write c1#1 was executed a
# second time.
# Shrunk from seed 0 of scenarios/gossip/lossy.yaml with config.flaw=retry_not_deduplicated:
#   from 1 fault, 17 requests, 5 nodes, 224ms, 151 events
#   to   0 faults, 1 request, 1 node, 1 decision, 52.0ms, 7 events
# It fails on every seed.
#   sim replay scenarios/gossip/flaws/retry_not_deduplicated.yaml --seed 0
about: >-
  Reproduces a known bug: a retried write is executed again, overwriting what other clients have
  written since. This violates the `at_most_once_writes` property.
protocol: gossip
nodes: [A]
config: { flaw: retry_not_deduplicated }
network: { latency: 1ms }
disk: { fsync: 1ms }
clients: { count: 1, retry: 50ms }
script:
  - { at: 0s, by: c1, do: put x 1 }
schedule:
  - message: A -> c1 reply#1
    drop: true
run: { for: 53ms, seeds: 0..1 }
expect: { violated: [at_most_once_writes] }
