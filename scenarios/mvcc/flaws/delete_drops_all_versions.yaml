# snapshot_reads does not hold under the flaw delete_drops_all_versions: c1#10 read x = absent from
# snapshot @1 on A, but the correct result was 1.
# Shrunk (stopped early) from seed 0 of scenarios/mvcc/flaws/delete_drops_all_versions.yaml:
#   from 0 faults, 5 requests, 1 node, 40.0ms, 15 events
#   to   0 faults, 5 requests, 1 node, 40.0ms, 15 events
# Some choices are random: it fails on each of 100 seeds.
#   sim replay scenarios/mvcc/flaws/delete_drops_all_versions.yaml --seed 0
about: >-
  Reproduces a known bug: a deletion removes all versions of a key, so older snapshots lose its
  value. This violates the `snapshot_reads` property.
protocol: mvcc
nodes: [A]
config: { flaw: delete_drops_all_versions, retain: 1 }
network: { latency: 1ms }
script:
  - { at: 0ms, through: A, do: put x 1 }
  - { at: 10ms, through: A, do: commit }
  - { at: 20ms, through: A, do: delete x }
  - { at: 30ms, through: A, do: commit }
  - { at: 40ms, through: A, do: get x at 1 }
run: { for: 40000001ns, seeds: 0..1 }
expect: { violated: [snapshot_reads] }
