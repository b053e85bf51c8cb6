# bounded_log_size does not hold under the flaw never_truncates: A retained segment log.1, although
# its snapshot already covered that segment.
# Shrunk from seed 0 of scenarios/write_ahead_log/disk_errors.yaml with
# config.flaw=never_truncates:
#   from 4 faults, 48 requests, 1 node, 679ms, 189 events
#   to   0 faults, 1 request, 1 node, 25.0ms, 9 events
# It fails on every seed.
#   sim replay scenarios/write_ahead_log/flaws/never_truncates.yaml --seed 0
about: >-
  Reproduces a known bug: checkpoints remove no log segments, and the log grows without bound. This
  violates the `bounded_log_size` property.
protocol: write_ahead_log
nodes: [A]
config: { flaw: never_truncates, checkpoint_every: 1 }
network: { latency: 1ms }
disk: { fsync: 5ms }
script:
  - { at: 5ms, through: A, do: put y 1 }
run: { for: 26ms, seeds: 0..1 }
expect: { violated: [bounded_log_size] }
