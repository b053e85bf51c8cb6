# backup_in_sync does not hold under the flaw late_state_installed: not satisfied within 3s of the
# last fault: B and C do not have the same state yet.
# Shrunk from seed 29 of scenarios/primary_backup/new_primaries_crash.yaml with
# config.flaw=late_state_installed:
#   from 1 fault, 28 requests, 4 nodes, 10.0s, 4,555 events
#   to   1 fault, 1 request, 3 nodes, 1 decision, 3.11s, 268 events
# It fails on every seed.
#   sim replay scenarios/primary_backup/flaws/late_state_installed.yaml --seed 0
about: >-
  Reproduces a known bug: a delayed state transfer overwrites newer operations on the backup. This
  violates the `backup_in_sync` property.
protocol: primary_backup
nodes: [A, B, C]
config: { flaw: late_state_installed }
network: { latency: 10ms }
script:
  - { at: 0s, through: A, do: get k3 }
faults:
  - crash: A
    at: 1ms
    until: 100ms
schedule:
  - message: B -> C State#1
    delay: 100ms
run: { for: 3200ms, seeds: 0..1 }
expect: { eventually: { backup_in_sync: 3s }, violated: [backup_in_sync] }
