# acknowledged_writes_durable does not hold under the flaw overwrites_instead_of_merging: A had
# acknowledged 2 of its edits, but retained only 0.
# Shrunk from seed 0 of scenarios/shared_text/state_based_sync.yaml with
# config.flaw=overwrites_instead_of_merging:
#   from 3 faults, 3 requests, 3 nodes, 263ms, 20 events
#   to   0 faults, 1 request, 2 nodes, 10.0ms, 8 events
# It fails on every seed.
#   sim replay scenarios/shared_text/flaws/overwrites_instead_of_merging.yaml --seed 0
about: >-
  Reproduces a known bug: a node overwrites its state with a peer's state instead of merging the
  two, and loses its local edits. This violates the `acknowledged_writes_durable` property.
protocol: shared_text
nodes: [A, B]
config: { flaw: overwrites_instead_of_merging, spread: state }
network: { latency: 10ms }
disk: { fsync: 1ms }
script:
  - { at: 0s, through: A, do: type a1 at 1 }
run: { for: 11ms, seeds: 0..1 }
expect: { violated: [acknowledged_writes_durable] }
