# files_exist does not hold under the flaw remembers_the_new: file B.2 of partition x was removed,
# although the current snapshot referred to it.
# Shrunk from seed 5 of scenarios/table_commits/swarm.yaml with config.flaw=remembers_the_new:
#   from 19 faults, 16 requests, 7 nodes, 5.03s, 410 events
#   to   0 faults, 1 request, 4 nodes, 3 decisions, 2.00s, 33 events
# It fails on every seed.
#   sim replay scenarios/table_commits/flaws/remembers_the_new.yaml --seed 0
about: >-
  Reproduces a known bug: the cleanup marks an uncommitted file as unused, and removes it even
  though it has since been committed. This violates the `files_exist` property.
protocol: table_commits
nodes: [catalogue, store, A, B]
config: { retention: 1s, flaw: remembers_the_new }
network: { latency: 1ms }
clients: { count: 1, retry: 200ms }
script:
  - { at: 584ms, by: c1, do: append x reading y }
schedule:
  - message: A -> store Write#1
    drop: true
  - message: B -> catalogue Load#1
    delay: 10ms
  - message: catalogue -> c1 reply#1
    drop: true
run: { for: 2100ms, seeds: 0..1 }
expect: { violated: [files_exist] }
