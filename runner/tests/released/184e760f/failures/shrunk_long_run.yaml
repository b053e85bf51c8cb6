# old_versions_collected does not hold under the flaw keeps_tombstones: not satisfied within
# 213551ms of the start: old versions have not been garbage collected on A.
# Shrunk (stopped early) from seed 250 of long_run.json:
#   from 20 faults, 12 requests, 1 node, 7min 01s, 62 events
#   to   0 faults, 2 requests, 1 node, 3min 40s, 7 events
# Some choices are random: it fails on 40 of the first 40 seeds.
#   sim replay shrunk_long_run.yaml --seed 250
about: >-
  Reproduces a known bug: tombstones are never garbage collected, so a deleted key takes up space
  forever. This violates the `old_versions_collected` property.
protocol: mvcc
nodes: [A]
config: { flaw: keeps_tombstones }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: delete x }
  - { at: 0s, through: A, do: commit }
run: { for: 220s, seeds: 250..251 }
expect: { eventually: { old_versions_collected: 213551ms } }
regression:
  variations: 200
  vary: [schedule, longer_gaps]
  unpinned: [network.latency=1ms..10ms]
  stopped_early: true
