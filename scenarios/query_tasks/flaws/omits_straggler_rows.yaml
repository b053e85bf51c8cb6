# rows_counted_once does not hold under the flaw omits_straggler_rows: c1#1 (`sum 1`) returned 0
# instead of 1: some rows were not counted.
# Shrunk from seed 36 of scenarios/query_tasks/slow_worker.yaml with
# config.flaw=omits_straggler_rows:
#   from 1 fault, 69 requests, 5 nodes, 12.0s, 4,269 events
#   to   1 fault, 1 request, 3 nodes, 310ms, 64 events
# It fails on every seed.
#   sim replay scenarios/query_tasks/flaws/omits_straggler_rows.yaml --seed 0
about: >-
  Reproduces a known bug: a query result omits the rows of a worker that replies late. This violates
  the `rows_counted_once` property.
protocol: query_tasks
nodes: [coordinator, exchange, B]
config: { flaw: omits_straggler_rows }
network: { latency: 1ms }
disk: { fsync: 1ms }
script:
  - { at: 0s, through: coordinator, do: sum 1 }
faults:
  - pause: B
    at: 110ms
run: { for: 310ms, seeds: 0..1 }
expect: { violated: [rows_counted_once] }
