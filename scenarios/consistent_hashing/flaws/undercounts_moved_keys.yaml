# moved_key_count_correct does not hold under the flaw undercounts_moved_keys: c1#1 changed the
# placement of 10 keys, but Ring reported 0. From scenarios/consistent_hashing/swarm.yaml with
# config.flaw=undercounts_moved_keys:
#   from 5 faults, 2 requests, 2 nodes, 158ms, 9 events
#   to   0 faults, 1 request, 1 node, 0ns, 3 events
# It fails on every seed.
#   sim replay scenarios/consistent_hashing/flaws/undercounts_moved_keys.yaml --seed 0
about: >-
  Reproduces a known bug: the count of affected keys omits keys that gain a replica without losing
  one. This violates the `moved_key_count_correct` property.
protocol: consistent_hashing
nodes: [Ring]
config: { flaw: undercounts_moved_keys, keys: 10 }
network: { latency: 1ms }
script:
  - { at: 0s, through: Ring, do: add server1 }
run: { for: 10ms, seeds: 0..1 }
expect: { violated: [moved_key_count_correct] }
