# durable does not hold under the flaw answers_before_sync: lost write: c1#1 `put k73 1` was
# acknowledged at 20ms, but it can no longer be read: c3#1 `get k73` found nothing.
# Shrunk from seed 2 of lost_write.json:
#   from 1 fault, 13 requests, 1 node, 2.00s, 58 events
#   to   1 fault, 1 request, 1 node, 2.10s, 7 events
# It fails on every seed.
#   sim replay shrunk_lost_write.yaml --seed 0
about: >-
  Reproduces a known bug: the store acknowledges a write while its log entry is still only in the
  page cache. This violates the `durable` property.
protocol: write_ahead_log
nodes: [A]
config: { flaw: answers_before_sync }
disk: { fsync: 20ms }
clients: { count: 1, mix: { put: 1 } }
script:
  - { at: 20ms, by: c1, do: put k73 1 }
faults:
  - crash: A
    at: 21ms
run: { for: 2100ms, seeds: 0..1, ending: { limit: 5s } }
expect: { always: [durable] }
regression: { variations: 200, vary: [schedule, longer_gaps] }
