# counter_matches_updates does not hold under the flaw merge_not_idempotent: B has a count of 2, but
# the updates that it has received sum to 1.
# Shrunk from seed 0 of scenarios/crdt/lossy.yaml with config.flaw=merge_not_idempotent:
#   from 0 faults, 4 requests, 4 nodes, 162ms, 27 events
#   to   0 faults, 1 request, 2 nodes, 1 decision, 70.0ms, 9 events
# It fails on every seed.
#   sim replay scenarios/crdt/flaws/merge_not_idempotent.yaml --seed 0
about: >-
  Reproduces a known bug: a merge adds counts instead of taking their maximum, so anything sent
  twice is counted twice. This violates the `counter_matches_updates` property.
protocol: crdt
nodes: [A, B]
config: { flaw: merge_not_idempotent, anti_entropy: 50ms }
network: { latency: 20ms }
script:
  - { at: 0s, through: A, do: increment 1 }
schedule:
  - message: A -> B Delta#1
    delay: 20ms
    copy: 20ms
run: { for: 71ms, seeds: 0..1 }
expect: { violated: [counter_matches_updates] }
