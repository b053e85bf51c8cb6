# snapshot_files_exist does not hold under the flaw cleanup_uses_stale_file_list: file A.2 of
# partition y was removed, although the current snapshot referred to it.
# Shrunk from seed 0 of scenarios/table_commits/stale_file_lists.yaml with
# config.flaw=cleanup_uses_stale_file_list:
#   from 1 fault, 1 request, 3 nodes, 2 decisions, 1.60s, 51 events
#   to   1 fault, 1 request, 3 nodes, 2 decisions, 1.60s, 51 events
# It fails on every seed.
#   sim replay scenarios/table_commits/flaws/cleanup_uses_stale_file_list.yaml --seed 0
about: >-
  Reproduces a known bug: the cleanup treats a delayed list of the files in use as current, and
  removes a file that has since been committed. This violates the `snapshot_files_exist` property.
protocol: table_commits
nodes: [catalogue, store, A]
config: { flaw: cleanup_uses_stale_file_list, retention: 1s, cleanup_interval: 100ms }
network: { latency: 1ms }
script:
  - { at: 100ms, through: A, do: append y }
faults:
  - crash: catalogue
    at: 400ms
schedule:
  - message: catalogue -> store Used#1
    delay: 500ms
  - message: catalogue -> store Used#2
    delay: 1500ms
run: { for: 3300ms, seeds: 0..1 }
expect: { violated: [snapshot_files_exist] }
