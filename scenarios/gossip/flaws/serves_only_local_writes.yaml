# reply_matches_state does not hold under the flaw serves_only_local_writes: B replied `absent` to
# request c2#1 (`get k4`), but the node holds 1.
# Shrunk from seed 0 of scenarios/gossip/partition.yaml with config.flaw=serves_only_local_writes:
#   from 1 fault, 13 requests, 3 nodes, 222ms, 91 events
#   to   0 faults, 2 requests, 2 nodes, 102ms, 12 events
# It fails on every seed.
#   sim replay scenarios/gossip/flaws/serves_only_local_writes.yaml --seed 0
about: >-
  Reproduces a known bug: a node serves only the keys that were written through it, and reports all
  others as absent. This violates the `reply_matches_state` property.
protocol: gossip
nodes: [A, B]
config: { flaw: serves_only_local_writes }
network: { latency: 1ms }
clients: { count: 2 }
script:
  - { at: 100ms, through: A, do: put k4 1 }
  - { at: 101300us, by: c2, do: get k4 }
run: { for: 110ms, seeds: 0..1 }
expect: { violated: [reply_matches_state] }
