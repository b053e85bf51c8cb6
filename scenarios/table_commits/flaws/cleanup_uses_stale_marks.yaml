# snapshot_files_exist does not hold under the flaw cleanup_uses_stale_marks: file A.2 of partition
# x was removed, although the current snapshot referred to it.
# Shrunk from seed 5 of scenarios/table_commits/swarm.yaml with
# config.flaw=cleanup_uses_stale_marks:
#   from 19 faults, 16 requests, 7 nodes, 4.50s, 396 events
#   to   1 fault, 1 request, 3 nodes, 2.12s, 32 events
# It fails on every seed.
#   sim replay scenarios/table_commits/flaws/cleanup_uses_stale_marks.yaml --seed 0
about: >-
  Reproduces a known bug: the cleanup marks an uncommitted file as unused, and removes it even
  though it has since been committed. This violates the `snapshot_files_exist` property.
protocol: table_commits
nodes: [catalogue, store, A]
config: { retention: 1s, flaw: cleanup_uses_stale_marks }
network: { latency: 1ms }
script:
  - { at: 800ms, through: catalogue, do: append x }
faults:
  - link: all
    at: 0s
    latency: 30ms
run: { for: 4300ms, seeds: 0..1 }
expect: { violated: [snapshot_files_exist] }
