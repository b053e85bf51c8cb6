# ring_changes_durable does not hold under the flaw answers_before_sync: Ring listed the servers
# {"server3": 1} before its restart, but {} afterwards.
# From scenarios/consistent_hashing/swarm.yaml with config.flaw=answers_before_sync:
#   from 5 faults, 8 requests, 2 nodes, 910ms, 44 events
#   to   1 fault, 1 request, 1 node, 2.00ms, 6 events
# It fails on every seed.
#   sim replay scenarios/consistent_hashing/flaws/answers_before_sync.yaml --seed 0
about: >-
  Reproduces a known bug: a change to the ring is acknowledged before it is durable. This violates
  the `ring_changes_durable` property.
protocol: consistent_hashing
nodes: [Ring]
config: { flaw: answers_before_sync, keys: 10 }
network: { latency: 1ms }
script:
  - { at: 0s, through: Ring, do: add server3 }
faults:
  - crash: Ring
    at: 1ms
    until: 2ms
run: { for: 10ms, seeds: 0..1 }
expect: { violated: [ring_changes_durable] }
