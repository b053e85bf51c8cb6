# no_lost_elements does not hold under the flaw keeps_elements_in_memory: lost element: c1#1 added
# 1, but it is missing from c1#2 and from every later read:
#   c1#1 insert 1: ok
#   c1#2 elements finally: []
# Shrunk from seed 0 of scenarios/maelstrom/crashes/g-set.yaml with
# config.flaw=keeps_elements_in_memory:
#   from 4 faults, 69 requests, 7 nodes, 20.0s, 479 events
#   to   1 fault, 2 requests, 1 node, 3.10s, 9 events
# It fails on every seed.
#   sim replay scenarios/maelstrom/flaws/keeps_elements_in_memory.yaml --seed 0
about: >-
  Reproduces a known bug: a node acknowledges adding an element to the set before writing it to
  disk. This violates the `no_lost_elements` property.
protocol: maelstrom
nodes: [n2]
config: { flaw: keeps_elements_in_memory }
network: { latency: 1ms }
disk: { fsync: 1ms }
script:
  - { at: 0s, through: n2, do: insert 1 }
  - { at: 1003ms, through: n2, do: elements finally }
faults:
  - crash: n2
    at: 2ms
    until: 3ms
run: { for: 3100ms, seeds: 0..1 }
expect: { violated: [no_lost_elements] }
