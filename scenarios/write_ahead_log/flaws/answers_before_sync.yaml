# acknowledged_writes_durable does not hold under the flaw answers_before_sync: A lost the
# acknowledged write c1#1 in a restart.
# Shrunk from seed 0 of scenarios/write_ahead_log/power_cuts.yaml with
# config.flaw=answers_before_sync:
#   from 2 faults, 32 requests, 1 node, 209ms, 146 events
#   to   1 fault, 1 request, 1 node, 4.50ms, 10 events
# It fails on every seed.
#   sim replay scenarios/write_ahead_log/flaws/answers_before_sync.yaml --seed 0
about: >-
  Reproduces a known bug: the store acknowledges a write while its log entry is still only in the
  page cache. This violates the `acknowledged_writes_durable` property.
protocol: write_ahead_log
nodes: [A]
config: { flaw: answers_before_sync }
network: { latency: 1ms }
disk: { fsync: 1ms }
script:
  - { at: 0s, through: A, do: put y 1 }
faults:
  - crash: A
    at: 2ms
    until: 2500us
run: { for: 4600us, seeds: 0..1 }
expect: { violated: [acknowledged_writes_durable] }
