# acknowledged_writes_durable does not hold under the flaw acknowledges_before_sync: C became the
# primary in view 2 without request c1#1, which had already been acknowledged.
# Shrunk from seed 0 of scenarios/primary_backup/backup_restarts.yaml with
# config.flaw=acknowledges_before_sync:
#   from 3 faults, 15 requests, 4 nodes, 2.18s, 545 events
#   to   2 faults, 1 request, 3 nodes, 205ms, 35 events
# It fails on every seed.
#   sim replay scenarios/primary_backup/flaws/acknowledges_before_sync.yaml --seed 0
about: >-
  Reproduces a known bug: the backup acknowledges an operation before syncing it, loses it in a
  crash, and then becomes primary. This violates the `acknowledged_writes_durable` property.
protocol: primary_backup
nodes: [A, B, C]
config: { flaw: acknowledges_before_sync }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: cas k4 1 2 }
faults:
  - crash: C
    at: 50ms
    until: 52ms
  - crash: primary
    at: 52ms
run: { for: 210ms, seeds: 0..1 }
expect: { violated: [acknowledged_writes_durable] }
