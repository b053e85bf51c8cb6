# rows_counted_once does not hold under the flaw reuses_query_ids: c1#2 (`sum 2`) returned 1 instead
# of 3: some rows were not counted.
# Shrunk from seed 89 of scenarios/query_tasks/coordinator_restarts.yaml with
# config.flaw=reuses_query_ids:
#   from 1 fault, 89 requests, 5 nodes, 12.0s, 4,865 events
#   to   1 fault, 2 requests, 3 nodes, 430ms, 98 events
# It fails on every seed.
#   sim replay scenarios/query_tasks/flaws/reuses_query_ids.yaml --seed 0
about: >-
  Reproduces a known bug: a restarted coordinator reuses the ID of an earlier query and collects
  that query's outputs. This violates the `rows_counted_once` property.
protocol: query_tasks
nodes: [coordinator, exchange, A]
config: { flaw: reuses_query_ids }
network: { latency: 1ms }
clients: { count: 1, timeout: 300ms, retry: 250ms }
script:
  - { at: 0s, by: c1, do: sum 1 }
  - { at: 200ms, by: c1, do: sum 2 }
faults:
  - crash: coordinator
    at: 100ms
    until: 300ms
run: { for: 430ms, seeds: 0..1 }
expect: { violated: [rows_counted_once] }
