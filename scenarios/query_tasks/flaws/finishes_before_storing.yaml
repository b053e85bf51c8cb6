# selected_outputs_exist does not hold under the flaw finishes_before_storing: task attempt c1:1/0.1
# was treated as finished, but its output had not been stored.
# Shrunk from seed 95 of scenarios/query_tasks/lossy.yaml with config.flaw=finishes_before_storing:
#   from 1 fault, 3 requests, 5 nodes, 159ms, 45 events
#   to   0 faults, 1 request, 3 nodes, 102ms, 37 events
# It fails on every seed.
#   sim replay scenarios/query_tasks/flaws/finishes_before_storing.yaml --seed 0
about: >-
  Reproduces a known bug: a worker reports a task as finished before its output is stored, and the
  output never arrives. This violates the `selected_outputs_exist` property.
protocol: query_tasks
nodes: [coordinator, exchange, A]
config: { flaw: finishes_before_storing }
network: { latency: 1ms }
disk: { fsync: 1ms }
script:
  - { at: 0s, through: coordinator, do: sum 1 }
run: { for: 110ms, seeds: 0..1 }
expect: { violated: [selected_outputs_exist] }
