# reply does not hold under the flaw tries_only_first_fallback: c1#1 get x at all was not answered
# (outcome: no reply).
# Shrunk from seed 10 of scenarios/dynamo/most_nodes_down.yaml with
# config.flaw=tries_only_first_fallback:
#   from 1 fault, 7 requests, 8 nodes, 5.21s, 1,552 events
#   to   1 fault, 1 request, 5 nodes, 3.00s, 440 events
# It fails on every seed.
#   sim replay scenarios/dynamo/flaws/tries_only_first_fallback.yaml --seed 0
about: >-
  Reproduces a known bug: only the first fallback nodes are tried, so a request gets no reply if
  they are down too. This violates the `reply` property.
protocol: dynamo
nodes: [A, B, C, D, E]
config: { flaw: tries_only_first_fallback, sloppy: true }
network: { latency: 1ms }
script:
  - { at: 2s, through: A, do: get x at all }
faults:
  - crash: D,E
    at: 0s
run: { for: 3100ms, seeds: 0..1 }
expect: { eventually: { reply: 2s }, violated: [reply] }
