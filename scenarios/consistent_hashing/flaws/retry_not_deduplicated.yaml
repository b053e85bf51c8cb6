# at_most_once_ring_changes does not hold under the flaw retry_not_deduplicated: Ring executed c1#1
# add server1 a second time. From scenarios/consistent_hashing/swarm.yaml with
# config.flaw=retry_not_deduplicated:
#   from 1 fault, 17 requests, 2 nodes, 2.67s, 115 events
#   to   0 faults, 2 requests, 1 node, 1 decision, 300ms, 9 events
# It fails on every seed.
#   sim replay scenarios/consistent_hashing/flaws/retry_not_deduplicated.yaml --seed 0
about: >-
  Reproduces a known bug: a delayed duplicate of an earlier request to change the ring is executed
  again. This violates the `at_most_once_ring_changes` property.
protocol: consistent_hashing
nodes: [Ring]
config: { flaw: retry_not_deduplicated, keys: 10 }
network: { latency: 1ms }
clients: { count: 1, retry: 100ms }
script:
  - { at: 0s, by: c1, do: add server1 }
  - { at: 200ms, by: c1, do: add server2 }
schedule:
  - { message: "c1 -> Ring request#1", delay: 300ms }
run: { for: 400ms, seeds: 0..1 }
expect: { violated: [at_most_once_ring_changes] }
