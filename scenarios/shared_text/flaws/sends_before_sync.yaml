# acknowledged_writes_durable does not hold under the flaw sends_before_sync: A had acknowledged 3
# of its edits, but retained only 0.
# Shrunk from seed 0 of scenarios/shared_text/offline_replicas.yaml with
# config.flaw=sends_before_sync:
#   from 4 faults, 95 requests, 3 nodes, 5.20s, 514 events
#   to   1 fault, 1 request, 1 node, 2.00ms, 6 events
# It fails on every seed.
#   sim replay scenarios/shared_text/flaws/sends_before_sync.yaml --seed 0
about: >-
  Reproduces a known bug: a node broadcasts edits before they are on disk, and reuses their IDs
  after a crash. This violates the `acknowledged_writes_durable` property.
protocol: shared_text
nodes: [A]
config: { flaw: sends_before_sync }
network: { latency: 10ms }
disk: { fsync: 1ms }
script:
  - { at: 0s, through: A, do: type b40 at 1 }
faults:
  - crash: A
    at: 1ms
    until: 2ms
run: { for: 2100us, seeds: 0..1 }
expect: { violated: [acknowledged_writes_durable] }
