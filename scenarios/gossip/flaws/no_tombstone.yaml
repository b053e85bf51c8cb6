# versions_never_regress does not hold under the flaw no_tombstone: node A replaced version 2/A of z
# with the older version 1/B.
# Shrunk from seed 0 of scenarios/gossip/deletions.yaml with config.flaw=no_tombstone:
#   from 1 fault, 7 requests, 5 nodes, 158ms, 38 events
#   to   0 faults, 3 requests, 2 nodes, 102ms, 16 events
# It fails on every seed.
#   sim replay scenarios/gossip/flaws/no_tombstone.yaml --seed 0
about: >-
  Reproduces a known bug: a deletion leaves no tombstone, so the key comes back from a node that
  missed the deletion. This violates the `versions_never_regress` property.
protocol: gossip
nodes: [A, B]
config: { flaw: no_tombstone }
network: { latency: 1ms }
script:
  - { at: 100ms, through: B, do: put z 1 }
  - { at: 100ms, through: A, do: delete z }
  - { at: 100ms, through: A, do: delete z }
run: { for: 110ms, seeds: 0..1 }
expect: { violated: [versions_never_regress] }
