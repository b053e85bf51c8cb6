# old_versions_collected does not hold under the flaw aborts_block_gc: not satisfied within 500ms of
# the last fault: old versions have not been garbage collected on A, B.
# Shrunk (stopped early) from seed 0 of scenarios/mvcc/flaws/aborts_block_gc.yaml:
#   from 0 faults, 4 requests, 2 nodes, 1.00s, 77 events
#   to   0 faults, 3 requests, 2 nodes, 500ms, 44 events
# Some choices are random: it fails on each of 100 seeds.
#   sim replay scenarios/mvcc/flaws/aborts_block_gc.yaml --seed 0
about: >-
  Reproduces a known bug: an aborted transaction is treated as open forever, so old versions are
  never garbage collected. This violates the `old_versions_collected` property.
protocol: mvcc
nodes: [A, B]
config: { flaw: aborts_block_gc }
network: { latency: 1ms }
script:
  - { at: 10ms, through: B, do: abort }
  - { at: 20ms, through: A, do: delete x }
  - { at: 30ms, through: A, do: commit }
run: { for: 500ms, seeds: 0..1 }
expect: { eventually: { old_versions_collected: 500ms }, violated: [old_versions_collected] }
