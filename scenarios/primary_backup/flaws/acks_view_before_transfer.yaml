# acknowledged_writes_durable does not hold under the flaw acks_view_before_transfer: D became the
# primary in view 3 without request c1#1, which had already been acknowledged.
# Shrunk from seed 22 of scenarios/primary_backup/new_primaries_crash.yaml with
# config.flaw=acks_view_before_transfer:
#   from 1 fault, 24 requests, 4 nodes, 5.33s, 1,654 events
#   to   2 faults, 1 request, 4 nodes, 1 decision, 507ms, 67 events
# It fails on every seed.
#   sim replay scenarios/primary_backup/flaws/acks_view_before_transfer.yaml --seed 0
about: >-
  Reproduces a known bug: the primary acknowledges a new view before it has finished transferring
  its state to the backup. This violates the `acknowledged_writes_durable` property.
protocol: primary_backup
nodes: [A, B, C, D]
config: { flaw: acks_view_before_transfer, timeout: 250ms }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: put k3 1 }
faults:
  - crash: B
    at: 50ms
  - crash: C
    at: 300ms
schedule:
  - message: A -> D View#3
    delay: 20ms
run: { for: 510ms, seeds: 0..1 }
expect: { violated: [acknowledged_writes_durable] }
