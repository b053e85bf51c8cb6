# updates_durable does not hold under the flaw answers_before_sync: A lost update 1/A in a
# crash.
# Shrunk from seed 0 of scenarios/crdt/offline_replicas.yaml with config.flaw=answers_before_sync:
#   from 4 faults, 95 requests, 3 nodes, 5.20s, 601 events
#   to   1 fault, 1 request, 1 node, 2.00ms, 6 events
# It fails on every seed.
#   sim replay scenarios/crdt/flaws/answers_before_sync.yaml --seed 0
about: >-
  Reproduces a known bug: an update is acknowledged before it is durable, so a crash can lose it.
  This violates the `updates_durable` property.
protocol: crdt
nodes: [A]
config: { flaw: answers_before_sync }
network: { latency: 10ms }
disk: { fsync: 1ms }
script:
  - { at: 0s, through: A, do: decrement 1 }
faults:
  - crash: A
    at: 1ms
    until: 2ms
run: { for: 2100us, seeds: 0..1 }
expect: { violated: [updates_durable] }
