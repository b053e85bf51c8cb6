# add_wins does not hold under the flaw resurrects_removed_elements: y is still in the set on C,
# although C has received its removal.
# Shrunk from seed 0 of scenarios/crdt/state_based_sync.yaml with
# config.flaw=resurrects_removed_elements:
#   from 0 faults, 46 requests, 4 nodes, 3.97s, 991 events
#   to   0 faults, 2 requests, 3 nodes, 3 decisions, 120ms, 19 events
# It fails on every seed.
#   sim replay scenarios/crdt/flaws/resurrects_removed_elements.yaml --seed 0
about: >-
  Reproduces a known bug: a removed element is restored by a replica that has not received the
  removal. This violates the `add_wins` property.
protocol: crdt
nodes: [A, B, C]
config: { flaw: resurrects_removed_elements, anti_entropy: 50ms }
network: { latency: 20ms }
script:
  - { at: 0s, through: A, do: add y }
  - { at: 50ms, through: A, do: remove y }
schedule:
  - choice: A#1
    is: 0
  - choice: A#2
    is: 1
  - choice: B#2
    is: 1
run: { for: 130ms, seeds: 0..1 }
expect: { violated: [add_wins] }
