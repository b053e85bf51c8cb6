# one_primary_per_view does not hold under the flaw backup_promotes_itself: B and C both acted as
# the primary in view 1.
# Shrunk from seed 0 of scenarios/primary_backup/new_primaries_crash.yaml with
# config.flaw=backup_promotes_itself:
#   from 1 fault, 9 requests, 4 nodes, 585ms, 257 events
#   to   1 fault, 0 requests, 3 nodes, 202ms, 22 events
# It fails on every seed.
#   sim replay scenarios/primary_backup/flaws/backup_promotes_itself.yaml --seed 0
about: >-
  Reproduces a known bug: a backup that stops hearing from the primary takes over without consulting
  the view service. This violates the `one_primary_per_view` property.
protocol: primary_backup
nodes: [A, B, C]
config: { flaw: backup_promotes_itself }
network: { latency: 1ms }
faults:
  - crash: B
    at: 2ms
run: { for: 210ms, seeds: 0..1 }
expect: { violated: [one_primary_per_view] }
