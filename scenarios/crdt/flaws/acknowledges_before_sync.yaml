# updates_durable does not hold under the flaw acknowledges_before_sync: A lost update 1/B in a
# crash.
# Shrunk from seed 1 of scenarios/crdt/offline_replicas.yaml with
# config.flaw=acknowledges_before_sync:
#   from 4 faults, 137 requests, 3 nodes, 7.50s, 855 events
#   to   1 fault, 1 request, 2 nodes, 251ms, 12 events
# It fails on every seed.
#   sim replay scenarios/crdt/flaws/acknowledges_before_sync.yaml --seed 0
about: >-
  Reproduces a known bug: a delta is acknowledged before it is durable, so a crash loses it and it
  is never resent. This violates the `updates_durable` property.
protocol: crdt
nodes: [A, B]
config: { flaw: acknowledges_before_sync }
network: { latency: 10ms }
disk: { fsync: 1ms }
script:
  - { at: 0s, through: B, do: remove k3 }
faults:
  - crash: A
    at: 250ms
    until: 251ms
run: { for: 260ms, seeds: 0..1 }
expect: { violated: [updates_durable] }
