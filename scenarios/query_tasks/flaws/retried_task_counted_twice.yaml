# rows_counted_once does not hold under the flaw retried_task_counted_twice: c1#1 (`sum 808`)
# returned 393193 instead of 326836: some rows were counted more than once.
# Shrunk from seed 40 of scenarios/query_tasks/slow_worker.yaml with
# config.flaw=retried_task_counted_twice:
#   from 1 fault, 46 requests, 5 nodes, 12.0s, 3,761 events
#   to   1 fault, 1 request, 4 nodes, 420ms, 69 events
# It fails on every seed.
#   sim replay scenarios/query_tasks/flaws/retried_task_counted_twice.yaml --seed 0
about: >-
  Reproduces a known bug: a task that was executed twice is counted twice. This violates the
  `rows_counted_once` property.
protocol: query_tasks
nodes: [coordinator, exchange, A, B]
config: { flaw: retried_task_counted_twice }
network: { latency: 1ms }
disk: { fsync: 1ms }
script:
  - { at: 0s, through: coordinator, do: sum 808 }
faults:
  - pause: A
    at: 110ms
run: { for: 420ms, seeds: 0..1 }
expect: { violated: [rows_counted_once] }
