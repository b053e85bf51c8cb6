# timestamps_never_change does not hold under the flaw retry_gets_new_timestamp: c1#1 returned A#1
# with the timestamp wall 2.000ms, Lamport 2, vector [2], hybrid 2.000ms+0, but that event was
# originally stamped wall 1.000ms, Lamport 1, vector [1], hybrid 1.000ms+0.
# Shrunk from seed 0 of scenarios/clocks/restarts.yaml with config.flaw=retry_gets_new_timestamp:
#   from 3 faults, 46 requests, 3 nodes, 429ms, 258 events
#   to   0 faults, 1 request, 1 node, 1 decision, 51.0ms, 6 events
# It fails on every seed.
#   sim replay scenarios/clocks/flaws/retry_gets_new_timestamp.yaml --seed 0
about: >-
  Reproduces a known bug: a retried request returns the current time instead of the timestamp of its
  event. This violates the `timestamps_never_change` property.
protocol: clocks
nodes: [A]
config: { flaw: retry_gets_new_timestamp }
network: { latency: 1ms }
clients: { count: 1, retry: 50ms }
script:
  - { at: 0s, by: c1, do: send A }
schedule:
  - message: A -> c1 reply#1
    drop: true
run: { for: 52ms, seeds: 0..1 }
expect: { violated: [timestamps_never_change] }
