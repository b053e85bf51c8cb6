# acknowledged_writes_durable does not hold under the flaw sends_before_sync: A lost acknowledged
# writes to k3 in a crash (it had acknowledged versions up to 1/A).
# Shrunk from seed 0 of scenarios/causal_store/offline_replicas.yaml with
# config.flaw=sends_before_sync:
#   from 4 faults, 95 requests, 3 nodes, 5.20s, 544 events
#   to   1 fault, 1 request, 1 node, 2.00ms, 6 events
# It fails on every seed.
#   sim replay scenarios/causal_store/flaws/sends_before_sync.yaml --seed 0
about: >-
  Reproduces a known bug: a node sends a write before it is durable, loses it in a crash, and reuses
  its ID for the next write. This violates the `acknowledged_writes_durable` property.
protocol: causal_store
nodes: [A]
config: { flaw: sends_before_sync }
network: { latency: 10ms }
disk: { fsync: 1ms }
script:
  - { at: 0s, through: A, do: put k3 1 }
faults:
  - crash: A
    at: 1ms
    until: 2ms
run: { for: 2100us, seeds: 0..1 }
expect: { violated: [acknowledged_writes_durable] }
