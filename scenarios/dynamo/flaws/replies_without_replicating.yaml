# acknowledged_writes_durable does not hold under the flaw replies_without_replicating: c1#1 was
# acknowledged at consistency level `quorum`, but too few replicas stored version 1/A of y.
# Shrunk from seed 0 of scenarios/dynamo/lossy.yaml with config.flaw=replies_without_replicating:
#   from 2 faults, 4 requests, 5 nodes, 34.1ms, 17 events
#   to   0 faults, 1 request, 2 nodes, 0ns, 4 events
# It fails on every seed.
#   sim replay scenarios/dynamo/flaws/replies_without_replicating.yaml --seed 0
about: >-
  Reproduces a known bug: a coordinator acknowledges a quorum write that only it has stored, and
  serves reads from its own copy. This violates the `acknowledged_writes_durable` property.
protocol: dynamo
nodes: [A, B]
config: { flaw: replies_without_replicating }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: put y 1 at quorum }
run: { for: 1ns, seeds: 0..1 }
expect: { violated: [acknowledged_writes_durable] }
