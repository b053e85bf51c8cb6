# reply does not hold under the flaw no_view_change_timer: c1#1 was not answered: it had been
# waiting for 2100ms when the run ended.
# Shrunk from seed 20 of scenarios/pbft/dead_primary.yaml with config.flaw=no_view_change_timer:
#   from 1 fault, 16 requests, 4 nodes, 8.00s, 2,289 events
#   to   1 fault, 1 request, 3 nodes, 2.10s, 176 events
# It fails on every seed.
#   sim replay scenarios/pbft/flaws/no_view_change_timer.yaml --seed 0
about: >-
  Reproduces a known bug: a backup sets no timer for a request, so it waits forever for a crashed
  primary. This violates the `reply` property.
protocol: pbft
nodes: [A, B, C]
config: { flaw: no_view_change_timer }
network: { latency: 1ms }
clients: { count: 1, timeout: 4s }
script:
  - { at: 0s, by: c1, do: get y }
faults:
  - crash: A
    at: 0s
run: { for: 2100ms, seeds: 0..1 }
expect: { eventually: { reply: 2s }, violated: [reply] }
