# snapshot_isolation does not hold under the flaw visibility_by_start_timestamp: these 2
# transactions violate the isolation level (times in ms):
#   c1#1  0.000..60.000  append k4,z  returned z [], k4 []
#   c2#1  1.000..80.000  read k4,z    returned z [c1#1], k4 []
# Shrunk from seed 4 of scenarios/percolator/contention_without_faults.yaml with
# config.flaw=visibility_by_start_timestamp:
#   from 0 faults, 407 requests, 3 nodes, 10.0s, 6,544 events
#   to   0 faults, 2 requests, 3 nodes, 81.0ms, 27 events
# It fails on every seed.
#   sim replay scenarios/percolator/flaws/visibility_by_start_timestamp.yaml --seed 0
about: >-
  Reproduces a known bug: a snapshot includes transactions that started before it was taken, even if
  they committed afterwards. This violates the `snapshot_isolation` property.
protocol: percolator
nodes: [A, B, C]
config: { flaw: visibility_by_start_timestamp }
network: { latency: 10ms }
script:
  - { at: 0s, through: A, do: 'append k4,z' }
  - { at: 1ms, through: B, do: 'read k4,z' }
run: { for: 81ms, seeds: 0..1 }
expect: { violated: [snapshot_isolation] }
