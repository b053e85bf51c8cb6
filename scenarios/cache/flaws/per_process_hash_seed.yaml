# cached_only_on_replicas does not hold under the flaw per_process_hash_seed: A treated B as a
# replica of x, but the replicas of that key are C, D and A.
# Shrunk from seed 0 of scenarios/cache/lossy.yaml with config.flaw=per_process_hash_seed:
#   from 0 faults, 5 requests, 6 nodes, 14.4ms, 14 events
#   to   0 faults, 1 request, 5 nodes, 0ns, 7 events
# It fails on every seed.
#   sim replay scenarios/cache/flaws/per_process_hash_seed.yaml --seed 0
about: >-
  Reproduces a known bug: each process uses a different hash seed, so nodes disagree about where a
  key is stored. This violates the `cached_only_on_replicas` property.
protocol: cache
nodes: [database, A, B, C, D]
config: { flaw: per_process_hash_seed }
network: { latency: 4ms }
disk: { fsync: 1ms }
script:
  - { at: 0s, through: A, do: get x }
run: { for: 2ns, seeds: 0..1 }
expect: { violated: [cached_only_on_replicas] }
