# one_version_per_write does not hold under the flaw versions_without_node_id: c1#2 wrote z with
# version 1/A, which was already used by c1#1.
# Shrunk from seed 0 of scenarios/dynamo/lossy.yaml with config.flaw=versions_without_node_id:
#   from 2 faults, 15 requests, 5 nodes, 576ms, 331 events
#   to   0 faults, 2 requests, 4 nodes, 3.00ms, 21 events
# It fails on every seed.
#   sim replay scenarios/dynamo/flaws/versions_without_node_id.yaml --seed 0
about: >-
  Reproduces a known bug: versions do not include a node ID, so two nodes can give the same version
  to different writes. This violates the `one_version_per_write` property.
protocol: dynamo
nodes: [A, B, C, D]
config: { flaw: versions_without_node_id }
network: { latency: 1ms }
script:
  - { at: 0s, through: C, do: put z 1 at quorum }
  - { at: 1ms, through: C, do: put z 1 at quorum }
run: { for: 3100us, seeds: 0..1 }
expect: { violated: [one_version_per_write] }
