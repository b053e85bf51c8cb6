# reply does not hold under the flaw retries_on_dead_worker: c1#1 was not answered: it had been
# waiting for 1021ms when the run ended.
# Shrunk (stopped early) from seed 0 of scenarios/query_tasks/worker_dies.yaml with
# config.flaw=retries_on_dead_worker:
#   from 1 fault, 2 requests, 5 nodes, 4.10s, 209 events
#   to   1 fault, 1 request, 4 nodes, 1.02s, 71 events
# Some choices are random: it fails on 40 of the first 40 seeds.
#   sim replay scenarios/query_tasks/flaws/retries_on_dead_worker.yaml --seed 0
about: >-
  Reproduces a known bug: a task is repeatedly reassigned to the same dead worker. This violates the
  `reply` property.
protocol: query_tasks
nodes: [coordinator, exchange, A, B]
config: { flaw: retries_on_dead_worker }
network: { latency: 1ms }
clients: { timeout: 2s }
script:
  - { at: 0s, through: coordinator, do: sum 100 }
faults:
  - crash: B
    at: 0s
run: { for: 1021875us, seeds: 0..1 }
expect: { eventually: { reply: 1s }, violated: [reply] }
