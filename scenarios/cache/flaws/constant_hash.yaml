# cached_only_on_replicas does not hold under the flaw constant_hash: A treated B as a replica of x,
# but the replicas of that key are C, E and A.
# Shrunk from seed 0 of scenarios/cache/swarm.yaml with config.flaw=constant_hash:
#   from 24 faults, 4 requests, 5 nodes, 191ms, 15 events
#   to   0 faults, 1 request, 5 nodes, 0ns, 7 events
# It fails on every seed.
#   sim replay scenarios/cache/flaws/constant_hash.yaml --seed 0
about: >-
  Reproduces a known bug: all keys hash to the same position on the ring, so the same few nodes hold
  everything. This violates the `cached_only_on_replicas` property.
protocol: cache
nodes: [database, A, B, C, E]
config: { flaw: constant_hash }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: get x }
run: { for: 1ns, seeds: 0..1 }
expect: { violated: [cached_only_on_replicas] }
