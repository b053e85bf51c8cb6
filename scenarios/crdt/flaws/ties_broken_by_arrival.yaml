# last_write_wins does not hold under the flaw ties_broken_by_arrival: the register on A holds 1
# @100/A, although that node has received the later write 1 @100/B.
# Shrunk from seed 0 of scenarios/crdt/timestamp_tie.yaml with config.flaw=ties_broken_by_arrival:
#   from 1 fault, 4 requests, 2 nodes, 1.01s, 28 events
#   to   0 faults, 2 requests, 2 nodes, 210ms, 12 events
# It fails on every seed.
#   sim replay scenarios/crdt/flaws/ties_broken_by_arrival.yaml --seed 0
about: >-
  Reproduces a known bug: when two writes have the same timestamp, each replica keeps the one that
  it received first. This violates the `last_write_wins` property.
protocol: crdt
nodes: [A, B]
config: { flaw: ties_broken_by_arrival }
network: { latency: 10ms }
script:
  - { at: 100ms, through: A, do: write 1 }
  - { at: 100ms, through: B, do: write 1 }
run: { for: 220ms, seeds: 0..1 }
expect: { violated: [last_write_wins] }
