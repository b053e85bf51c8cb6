# snapshot_reads does not hold under the flaw replica_serves_stale_snapshot: c2#3 read x = absent
# from snapshot @1 on B, but the correct result was 1.
# Shrunk (stopped early) from seed 0 of scenarios/mvcc/flaws/replica_serves_stale_snapshot.yaml:
#   from 0 faults, 3 requests, 2 nodes, 1 decision, 22.0ms, 14 events
#   to   0 faults, 3 requests, 2 nodes, 1 decision, 22.0ms, 14 events
# Some choices are random: it fails on each of 100 seeds.
#   sim replay scenarios/mvcc/flaws/replica_serves_stale_snapshot.yaml --seed 0
about: >-
  Reproduces a known bug: a lagging replica answers from an older snapshot than the one requested.
  This violates the `snapshot_reads` property.
protocol: mvcc
nodes: [A, B]
config: { flaw: replica_serves_stale_snapshot }
network: { latency: 1ms }
script:
  - { at: 0ms, through: A, do: put x 1 }
  - { at: 10ms, through: A, do: commit }
  - { at: 20ms, through: B, do: get x }
schedule:
  - message: A -> B Push#2
    delay: 100ms
run: { for: 22000001ns, seeds: 0..1 }
expect: { violated: [snapshot_reads] }
