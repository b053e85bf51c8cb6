# unique_ids does not hold under the flaw id_counter_not_durable: duplicate: c1#1 and c1#2 both
# returned "n0-1":
#   c1#1 generate: "n0-1"
#   c1#2 generate: "n0-1"
# Shrunk from seed 0 of scenarios/maelstrom/unique-ids.yaml with config.flaw=id_counter_not_durable:
#   from 8 faults, 66 requests, 3 nodes, 10.0s, 217 events
#   to   1 fault, 2 requests, 1 node, 2.20ms, 9 events
# It fails on every seed.
#   sim replay scenarios/maelstrom/flaws/id_counter_not_durable.yaml --seed 0
about: >-
  Reproduces a known bug: the ID counter is kept only in memory, so IDs are reused after a crash.
  This violates the `unique_ids` property.
protocol: maelstrom
nodes: [n0]
config: { flaw: id_counter_not_durable }
network: { latency: 1ms }
disk: { fsync: 1ms }
script:
  - { at: 0s, through: n0, do: generate }
  - { at: 2ms, through: n0, do: generate }
faults:
  - crash: n0
    at: 1ms
    until: 2ms
run: { for: 2200us, seeds: 0..1 }
expect: { violated: [unique_ids] }
