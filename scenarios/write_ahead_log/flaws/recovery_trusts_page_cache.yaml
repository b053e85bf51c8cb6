# acknowledged_writes_durable does not hold under the flaw recovery_trusts_page_cache: A lost the
# acknowledged write c1#1 in a restart.
# Shrunk from seed 0 of scenarios/write_ahead_log/kill_then_power_cut.yaml with
# config.flaw=recovery_trusts_page_cache:
#   from 2 faults, 1 request, 1 node, 310ms, 14 events
#   to   2 faults, 1 request, 1 node, 1 decision, 44.0ms, 14 events
# It fails on every seed.
#   sim replay scenarios/write_ahead_log/flaws/recovery_trusts_page_cache.yaml --seed 0
about: >-
  Reproduces a known bug: recovery relies on changes that a killed process never synced. This
  violates the `acknowledged_writes_durable` property.
protocol: write_ahead_log
nodes: [A]
config: { flaw: recovery_trusts_page_cache, checkpoint_every: 1 }
network: { latency: 1ms }
disk: { fsync: 10ms }
script:
  - { at: 5ms, through: A, do: put x 1 }
faults:
  - kill: A
    at: 32ms
    until: 33ms
  - crash: A
    at: 33ms
    until: 34ms
schedule:
  - left: A#3
    kept: 1
run: { for: 2100ms, seeds: 0..1 }
expect: { violated: [acknowledged_writes_durable] }
