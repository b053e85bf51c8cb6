# snapshot_reads does not hold under the flaw commit_applied_non_atomically: c2#3 read y = absent
# from snapshot @1 on B, but the correct result was 2.
# Shrunk (stopped early) from seed 0 of scenarios/mvcc/flaws/commit_applied_non_atomically.yaml:
#   from 0 faults, 4 requests, 2 nodes, 22.0ms, 16 events
#   to   0 faults, 4 requests, 2 nodes, 22.0ms, 16 events
# Some choices are random: it fails on each of 100 seeds.
#   sim replay scenarios/mvcc/flaws/commit_applied_non_atomically.yaml --seed 0
about: >-
  Reproduces a known bug: a replica installs the writes of a transaction one at a time, so readers
  can see only some of them. This violates the `snapshot_reads` property.
protocol: mvcc
nodes: [A, B]
config: { flaw: commit_applied_non_atomically }
network: { latency: 1ms }
script:
  - { at: 0ms, through: A, do: put x 1 }
  - { at: 5ms, through: A, do: put y 2 }
  - { at: 10ms, through: A, do: commit }
  - { at: 20ms, through: B, do: get y }
run: { for: 22000001ns, seeds: 0..1 }
expect: { violated: [snapshot_reads] }
