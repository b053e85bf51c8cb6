# right_sum does not hold under the flaw duplicates_counted: counter out of bounds: c2#1 read -4,
# but the counter must have been -3:
#   c2#1 count finally: -4
# Shrunk from seed 0 of scenarios/maelstrom/pn-counter.yaml with config.flaw=duplicates_counted:
#   from 1 fault, 84 requests, 7 nodes, 20.0s, 577 events
#   to   0 faults, 3 requests, 2 nodes, 2.10s, 16 events
# It fails on every seed.
#   sim replay scenarios/maelstrom/flaws/duplicates_counted.yaml --seed 0
about: >-
  Reproduces a known bug: a counter update that is delivered twice is applied twice. This violates
  the `right_sum` property.
protocol: maelstrom
nodes: [n0, n1]
config: { flaw: duplicates_counted, workload: pn-counter }
network: { latency: 1ms }
script:
  - { at: 0s, through: n0, do: add -1 }
  - { at: 0s, through: n0, do: add -2 }
  - { at: 1s, through: n1, do: count finally }
run: { for: 2100ms, seeds: 0..1 }
expect: { violated: [right_sum] }
