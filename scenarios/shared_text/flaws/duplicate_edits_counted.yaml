# strong_convergence does not hold under the flaw duplicate_edits_counted: A and B had received the
# same edits, but their texts differed: "cc1c11" and "cc11".
# Shrunk from seed 0 of scenarios/shared_text/lossy.yaml with config.flaw=duplicate_edits_counted:
#   from 0 faults, 8 requests, 4 nodes, 462ms, 71 events
#   to   0 faults, 3 requests, 2 nodes, 60.0ms, 16 events
# It fails on every seed.
#   sim replay scenarios/shared_text/flaws/duplicate_edits_counted.yaml --seed 0
about: >-
  Reproduces a known bug: a duplicate of an edit is mistaken for the next edit in the sequence,
  which is then ignored. This violates the `strong_convergence` property.
protocol: shared_text
nodes: [A, B]
config: { flaw: duplicate_edits_counted }
network: { latency: 20ms }
script:
  - { at: 0s, through: A, do: type c1 at 1 }
  - { at: 40ms, through: B, do: type c1 at 1 }
  - { at: 40ms, through: A, do: type c1 at 1 }
run: { for: 60ms, seeds: 0..1 }
expect: { violated: [strong_convergence] }
