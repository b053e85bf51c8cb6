# reply does not hold under the flaw keeps_outputs_in_memory: c1#1 was not answered: it had been
# waiting for 3200ms when the run ended.
# Shrunk from seed 55 of scenarios/query_tasks/exchange_restarts.yaml with
# config.flaw=keeps_outputs_in_memory:
#   from 1 fault, 16 requests, 5 nodes, 12.0s, 1,178 events
#   to   1 fault, 1 request, 3 nodes, 3.20s, 116 events
# It fails on every seed.
#   sim replay scenarios/query_tasks/flaws/keeps_outputs_in_memory.yaml --seed 0
about: >-
  Reproduces a known bug: the exchange node loses task outputs in a crash, and the queries that need
  them wait forever. This violates the `reply` property.
protocol: query_tasks
nodes: [coordinator, exchange, A]
config: { flaw: keeps_outputs_in_memory }
network: { latency: 2ms }
clients: { count: 1, timeout: 5s }
script:
  - { at: 0s, by: c1, do: sum 1 }
faults:
  - crash: exchange
    at: 110ms
    until: 111ms
run: { for: 3200ms, seeds: 0..1 }
expect: { eventually: { reply: 3s }, violated: [reply] }
