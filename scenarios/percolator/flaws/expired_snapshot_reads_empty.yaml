# snapshot_isolation does not hold under the flaw expired_snapshot_reads_empty: these 2 transactions
# violate the isolation level (times in ms):
#   c1#1  0.000..17.000   append x,z          returned x [], z []
#   c2#1  10.000..40.000  append z reading x  returned x [], z [c1#1]
# Shrunk from seed 4 of scenarios/percolator/delayed_messages.yaml with
# config.flaw=expired_snapshot_reads_empty:
#   from 0 faults, 141 requests, 3 nodes, 12.0s, 5,709 events
#   to   0 faults, 3 requests, 3 nodes, 2 decisions, 43.0ms, 53 events
# It fails on every seed.
#   sim replay scenarios/percolator/flaws/expired_snapshot_reads_empty.yaml --seed 0
about: >-
  Reproduces a known bug: a read at a timestamp before the oldest retained version returns an empty
  list. This violates the `snapshot_isolation` property.
protocol: percolator
nodes: [A, B, C]
config: { flaw: expired_snapshot_reads_empty, max_versions: 1 }
network: { latency: 4ms }
disk: { fsync: 1ms }
script:
  - { at: 0s, through: A, do: 'append x,z' }
  - { at: 10ms, through: C, do: append z reading x }
  - { at: 10ms, through: A, do: append x }
schedule:
  - message: c1 -> C request#2
    delay: 2ms
  - message: c2 -> A request#1
    delay: 8ms
run: { for: 43ms, seeds: 0..1 }
expect: { violated: [snapshot_isolation] }
