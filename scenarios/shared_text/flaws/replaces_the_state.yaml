# answered_is_kept does not hold under the flaw replaces_the_state: A had acknowledged 2 of its
# edits, but retained only 0.
# Shrunk from seed 0 of scenarios/shared_text/states.yaml with config.flaw=replaces_the_state:
#   from 3 faults, 3 requests, 3 nodes, 263ms, 20 events
#   to   0 faults, 1 request, 2 nodes, 10.0ms, 8 events
# It fails on every seed.
#   sim replay scenarios/shared_text/flaws/replaces_the_state.yaml --seed 0
about: >-
  Reproduces a known bug: a node overwrites its state with a peer's state instead of merging the
  two, and loses its local edits. This violates the `answered_is_kept` property.
protocol: shared_text
nodes: [A, B]
config: { flaw: replaces_the_state, spread: state }
network: { latency: 10ms }
disk: { fsync: 1ms }
script:
  - { at: 0s, through: A, do: type a1 at 1 }
run: { for: 11ms, seeds: 0..1 }
expect: { violated: [answered_is_kept] }
