# strong_convergence does not hold under the flaw acks_missing_edits: B and A had received the same
# edits, but their texts differed: "c" and "c1c".
# Shrunk from seed 1 of scenarios/shared_text/lossy.yaml with config.flaw=acks_missing_edits:
#   from 0 faults, 22 requests, 4 nodes, 1.35s, 215 events
#   to   0 faults, 3 requests, 2 nodes, 2 decisions, 40.0ms, 15 events
# It fails on every seed.
#   sim replay scenarios/shared_text/flaws/acks_missing_edits.yaml --seed 0
about: >-
  Reproduces a known bug: a node that receives an edit also acknowledges all earlier edits, so any
  that it missed are never resent. This violates the `strong_convergence` property.
protocol: shared_text
nodes: [A, B]
config: { flaw: acks_missing_edits }
network: { latency: 20ms }
script:
  - { at: 0s, through: B, do: type c1 at 1 }
  - { at: 0s, through: A, do: type c1 at 2 }
  - { at: 20ms, through: A, do: erase 3 at 3 }
schedule:
  - message: A -> B Edits#1
    delay: 200ms
  - message: B -> A Known#1
    delay: 200ms
run: { for: 41ms, seeds: 0..1 }
expect: { violated: [strong_convergence] }
