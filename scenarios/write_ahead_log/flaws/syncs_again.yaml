# answered_is_kept does not hold under the flaw syncs_again: A lost the acknowledged write c1#1 in a
# restart.
# Shrunk from seed 6 of scenarios/write_ahead_log/refusing_disk.yaml with config.flaw=syncs_again:
#   from 4 faults, 79 requests, 1 node, 1.21s, 306 events
#   to   2 faults, 1 request, 1 node, 27.0ms, 13 events
# It fails on every seed.
#   sim replay scenarios/write_ahead_log/flaws/syncs_again.yaml --seed 0
about: >-
  Reproduces a known bug: a failed sync is retried without first rewriting the affected entries.
  This violates the `answered_is_kept` property.
protocol: write_ahead_log
nodes: [A]
config: { flaw: syncs_again }
network: { latency: 1ms }
disk: { fsync: 5ms }
script:
  - { at: 5ms, through: A, do: put k4 1 }
faults:
  - disk_fails: A
    at: 10ms
    until: 15ms
  - crash: A
    at: 16ms
    until: 17ms
run: { for: 28ms, seeds: 0..1 }
expect: { violated: [answered_is_kept] }
