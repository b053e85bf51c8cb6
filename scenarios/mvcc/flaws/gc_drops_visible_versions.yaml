# snapshot_reads does not hold under the flaw gc_drops_visible_versions: c1#10 read x = absent from
# snapshot @1 on A, but the correct result was 1.
# Shrunk (stopped early) from seed 0 of scenarios/mvcc/flaws/gc_drops_visible_versions.yaml:
#   from 0 faults, 5 requests, 1 node, 40.0ms, 15 events
#   to   0 faults, 5 requests, 1 node, 20.0ms, 15 events
# Some choices are random: it fails on each of 100 seeds.
#   sim replay scenarios/mvcc/flaws/gc_drops_visible_versions.yaml --seed 0
about: >-
  Reproduces a known bug: garbage collection drops the version that the oldest open snapshot reads.
  This violates the `snapshot_reads` property.
protocol: mvcc
nodes: [A]
config: { flaw: gc_drops_visible_versions, retain: 1 }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: put x 1 }
  - { at: 0s, through: A, do: commit }
  - { at: 10ms, through: A, do: put x 2 }
  - { at: 10ms, through: A, do: commit }
  - { at: 20ms, through: A, do: get x at 1 }
run: { for: 20000001ns, seeds: 0..1 }
expect: { violated: [snapshot_reads] }
