# snapshot_isolation does not hold under the flaw reads_ignore_locks: these 2 transactions violate
# the isolation level (times in ms):
#   c1#1  0.000..10.000   append y,z  returned y [], z []
#   c2#1  10.000..12.000  read y,z    returned y [c1#1], z []
# Shrunk from seed 0 of scenarios/percolator/contention_without_faults.yaml with
# config.flaw=reads_ignore_locks:
#   from 0 faults, 418 requests, 3 nodes, 10.0s, 6,478 events
#   to   0 faults, 2 requests, 2 nodes, 13.0ms, 26 events
# It fails on every seed.
#   sim replay scenarios/percolator/flaws/reads_ignore_locks.yaml --seed 0
about: >-
  Reproduces a known bug: a read does not wait for locks, so it sees part of another transaction.
  This violates the `snapshot_isolation` property.
protocol: percolator
nodes: [A, B]
config: { flaw: reads_ignore_locks }
network: { latency: 1ms }
clients: { count: 1 }
script:
  - { at: 0s, by: c1, do: 'append y,z' }
  - { at: 10ms, through: A, do: 'read y,z' }
run: { for: 13ms, seeds: 0..1 }
expect: { violated: [snapshot_isolation] }
