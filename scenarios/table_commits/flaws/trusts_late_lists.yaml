# files_exist does not hold under the flaw trusts_late_lists: file A.2 of partition y was removed,
# although the current snapshot referred to it.
# Shrunk from seed 0 of scenarios/table_commits/late_lists.yaml with config.flaw=trusts_late_lists:
#   from 1 fault, 1 request, 3 nodes, 2 decisions, 1.60s, 51 events
#   to   1 fault, 1 request, 3 nodes, 2 decisions, 1.60s, 51 events
# It fails on every seed.
#   sim replay scenarios/table_commits/flaws/trusts_late_lists.yaml --seed 0
about: >-
  Reproduces a known bug: the cleanup treats a delayed list of the files in use as current, and
  removes a file that has since been committed. This violates the `files_exist` property.
protocol: table_commits
nodes: [catalogue, store, A]
config: { flaw: trusts_late_lists, retention: 1s, clean: 100ms }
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
expect: { violated: [files_exist] }
