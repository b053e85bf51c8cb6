# strong_convergence does not hold under the flaw drops_out_of_order_deletes: B and A had received
# the same edits, but their texts differed: "b1" and "b".
# Shrunk from seed 0 of scenarios/shared_text/lossy.yaml with
# config.flaw=drops_out_of_order_deletes:
#   from 0 faults, 61 requests, 4 nodes, 5.05s, 799 events
#   to   0 faults, 2 requests, 3 nodes, 3 decisions, 220ms, 20 events
# It fails on every seed.
#   sim replay scenarios/shared_text/flaws/drops_out_of_order_deletes.yaml --seed 0
about: >-
  Reproduces a known bug: a node ignores the deletion of a letter that it has not received yet, so
  the letter stays visible. This violates the `strong_convergence` property.
protocol: shared_text
nodes: [A, B, C]
config: { flaw: drops_out_of_order_deletes }
network: { latency: 20ms }
script:
  - { at: 100ms, through: C, do: type b1 at 2 }
  - { at: 150ms, through: A, do: erase 3 at 1 }
schedule:
  - choice: B#1
    is: 1
  - message: B -> C Known#1
    delay: 200ms
  - message: C -> B Edits#1
    delay: 200ms
run: { for: 230ms, seeds: 0..1 }
expect: { violated: [strong_convergence] }
