# acknowledged_writes_durable does not hold under the flaw truncates_before_snapshot_durable: A lost
# the acknowledged write c1#1 in a restart.
# Shrunk from seed 71 of scenarios/write_ahead_log/power_cuts.yaml with
# config.flaw=truncates_before_snapshot_durable:
#   from 2 faults, 201 requests, 1 node, 1.52s, 966 events
#   to   1 fault, 1 request, 1 node, 1 decision, 43.0ms, 11 events
# It fails on every seed.
#   sim replay scenarios/write_ahead_log/flaws/truncates_before_snapshot_durable.yaml --seed 0
about: >-
  Reproduces a known bug: the log is truncated while a crash can still bring back the old snapshot.
  This violates the `acknowledged_writes_durable` property.
protocol: write_ahead_log
nodes: [A]
config: { flaw: truncates_before_snapshot_durable, checkpoint_every: 1 }
network: { latency: 1ms }
disk: { fsync: 10ms }
script:
  - { at: 5ms, through: A, do: put z 1 }
faults:
  - crash: A
    at: 32ms
    until: 33ms
schedule:
  - left: A#3
    kept: 1
run: { for: 44ms, seeds: 0..1 }
expect: { violated: [acknowledged_writes_durable] }
