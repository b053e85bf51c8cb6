# snapshot_files_exist does not hold under the flaw no_orphan_grace_period: file A.2 of partition x
# was removed, although the current snapshot referred to it.
# Shrunk (stopped early) from seed 0 of scenarios/table_commits/flaws/no_orphan_grace_period.yaml:
#   from 0 faults, 1 request, 3 nodes, 7.00ms, 32 events
#   to   0 faults, 1 request, 3 nodes, 7.00ms, 32 events
# Some choices are random: it fails on 40 of the first 40 seeds.
#   sim replay scenarios/table_commits/flaws/no_orphan_grace_period.yaml --seed 0
about: >-
  Reproduces a known bug: the cleanup removes a new file while the commit that adds it is still in
  progress. This violates the `snapshot_files_exist` property.
protocol: table_commits
nodes: [catalogue, store, A]
config: { flaw: no_orphan_grace_period, cleanup_interval: 1ms }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: append x }
run: { for: 7000001ns, seeds: 0..1 }
expect: { violated: [snapshot_files_exist] }
