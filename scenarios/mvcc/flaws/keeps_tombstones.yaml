# old_versions_collected does not hold under the flaw keeps_tombstones: not satisfied within 500ms
# of the last fault: old versions have not been garbage collected on A.
# Shrunk (stopped early) from seed 0 of scenarios/mvcc/flaws/keeps_tombstones.yaml:
#   from 0 faults, 2 requests, 1 node, 1.00s, 7 events
#   to   0 faults, 2 requests, 1 node, 500ms, 7 events
# Some choices are random: it fails on each of 100 seeds.
#   sim replay scenarios/mvcc/flaws/keeps_tombstones.yaml --seed 0
about: >-
  Reproduces a known bug: tombstones are never garbage collected, so a deleted key takes up space
  forever. This violates the `old_versions_collected` property.
protocol: mvcc
nodes: [A]
config: { flaw: keeps_tombstones }
network: { latency: 1ms }
script:
  - { at: 20ms, through: A, do: delete x }
  - { at: 30ms, through: A, do: commit }
run: { for: 500ms, seeds: 0..1 }
expect: { eventually: { old_versions_collected: 500ms }, violated: [old_versions_collected] }
