# acknowledged_writes_durable does not hold under the flaw replicas_share_server: c1#1 was
# acknowledged at consistency level `all`, but too few replicas stored version 1/A of k4.
# Shrunk from seed 0 of scenarios/dynamo/lossy.yaml with config.flaw=replicas_share_server:
#   from 2 faults, 7 requests, 5 nodes, 174ms, 65 events
#   to   0 faults, 1 request, 1 node, 0ns, 3 events
# It fails on every seed.
#   sim replay scenarios/dynamo/flaws/replicas_share_server.yaml --seed 0
about: >-
  Reproduces a known bug: a key's replicas may be virtual nodes of the same physical node, which can
  put a whole quorum on one disk. This violates the `acknowledged_writes_durable` property.
protocol: dynamo
nodes: [A]
config: { flaw: replicas_share_server }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: put k4 1 at all }
run: { for: 1ns, seeds: 0..1 }
expect: { violated: [acknowledged_writes_durable] }
