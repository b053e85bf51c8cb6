# locks_are_durable does not hold under the flaw lock_not_durable: A confirmed the locks of
# transaction @1, but lost them in a crash.
# Shrunk from seed 0 of scenarios/percolator/crashes.yaml with config.flaw=lock_not_durable:
#   from 16 faults, 47 requests, 3 nodes, 1.38s, 767 events
#   to   1 fault, 1 request, 1 node, 7.00ms, 10 events
# It fails on every seed.
#   sim replay scenarios/percolator/flaws/lock_not_durable.yaml --seed 0
about: >-
  Reproduces a known bug: a node confirms locks before they are durable, so a crash loses part of a
  transaction. This violates the `locks_are_durable` property.
protocol: percolator
nodes: [A]
config: { flaw: lock_not_durable }
network: { latency: 1ms }
clients: { count: 1 }
script:
  - { at: 0s, by: c1, do: append k4 reading z }
faults:
  - crash: A
    at: 6ms
    until: 7ms
run: { for: 7100us, seeds: 0..1 }
expect: { violated: [locks_are_durable] }
