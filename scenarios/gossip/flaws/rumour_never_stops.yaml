# rumours_end does not hold under the flaw rumour_never_stops: not satisfied within 3s of the last
# fault: rumours are still being spread by A and B.
# Shrunk from seed 0 of scenarios/gossip/lossy.yaml with config.flaw=rumour_never_stops:
#   from 1 fault, 525 requests, 5 nodes, 11.0s, 8,830 events
#   to   0 faults, 1 request, 2 nodes, 3.00s, 191 events
# It fails on every seed.
#   sim replay scenarios/gossip/flaws/rumour_never_stops.yaml --seed 0
about: >-
  Reproduces a known bug: a rumour is spread forever, even after every node has received it. This
  violates the `rumours_end` property.
protocol: gossip
nodes: [A, B]
config: { flaw: rumour_never_stops, spread: rumours }
network: { latency: 1ms }
disk: { fsync: 1ms }
script:
  - { at: 0s, through: A, do: put y 1 }
run: { for: 3100ms, seeds: 0..1 }
expect: { eventually: { rumours_end: 3s }, violated: [rumours_end] }
