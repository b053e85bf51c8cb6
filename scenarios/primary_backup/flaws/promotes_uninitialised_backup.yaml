# acknowledged_writes_durable does not hold under the flaw promotes_uninitialised_backup: D became
# the primary in view 3 without request c1#1, which had already been acknowledged.
# Shrunk from seed 9 of scenarios/primary_backup/new_primaries_crash.yaml with
# config.flaw=promotes_uninitialised_backup:
#   from 1 fault, 9 requests, 4 nodes, 1.54s, 504 events
#   to   2 faults, 1 request, 4 nodes, 205ms, 46 events
# It fails on every seed.
#   sim replay scenarios/primary_backup/flaws/promotes_uninitialised_backup.yaml --seed 0
about: >-
  Reproduces a known bug: the view service promotes a backup that may not have received the
  primary's state yet. This violates the `acknowledged_writes_durable` property.
protocol: primary_backup
nodes: [A, B, C, D]
config: { flaw: promotes_uninitialised_backup }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: put z 1 }
faults:
  - crash: C
    at: 5ms
  - crash: B
    at: 10ms
run: { for: 210ms, seeds: 0..1 }
expect: { violated: [acknowledged_writes_durable] }
