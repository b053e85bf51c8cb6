# acknowledged_writes_durable does not hold under the flaw replies_without_replicating: C became the
# primary in view 2 without request c1#1, which had already been acknowledged.
# Shrunk from seed 3 of scenarios/primary_backup/view_service_unreachable.yaml with
# config.flaw=replies_without_replicating:
#   from 1 fault, 108 requests, 4 nodes, 2.18s, 1,035 events
#   to   1 fault, 1 request, 3 nodes, 205ms, 34 events
# It fails on every seed.
#   sim replay scenarios/primary_backup/flaws/replies_without_replicating.yaml --seed 0
about: >-
  Reproduces a known bug: a primary replies without waiting for its backup, which causes split brain
  once it is deposed. This violates the `acknowledged_writes_durable` property.
protocol: primary_backup
nodes: [A, B, C]
config: { flaw: replies_without_replicating }
network: { latency: 1ms }
script:
  - { at: 203ms, through: C, do: put k3 1 }
faults:
  - partition: A | B
    at: 50ms
run: { for: 210ms, seeds: 0..1 }
expect: { violated: [acknowledged_writes_durable] }
