# snapshot_files_exist does not hold under the flaw deletes_files_on_commit_timeout: file A.2 of
# partition x was removed, although the current snapshot referred to it.
# Shrunk (stopped early) from seed 0 of
# scenarios/table_commits/flaws/deletes_files_on_commit_timeout.yaml:
#   from 0 faults, 1 request, 3 nodes, 1 decision, 253ms, 19 events
#   to   0 faults, 1 request, 3 nodes, 1 decision, 253ms, 19 events
# Some choices are random: it fails on 40 of the first 40 seeds.
#   sim replay scenarios/table_commits/flaws/deletes_files_on_commit_timeout.yaml --seed 0
about: >-
  Reproduces a known bug: a writer deletes its files when the reply to its commit is lost, although
  the commit may have succeeded. This violates the `snapshot_files_exist` property.
protocol: table_commits
nodes: [catalogue, store, A]
config: { flaw: deletes_files_on_commit_timeout }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: append x }
schedule:
  - message: catalogue -> A Committed#1
    drop: true
run: { for: 253000001ns, seeds: 0..1 }
expect: { violated: [snapshot_files_exist] }
