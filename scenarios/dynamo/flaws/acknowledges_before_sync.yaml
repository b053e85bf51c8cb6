# acknowledged_writes_durable does not hold under the flaw acknowledges_before_sync: c1#1 was
# acknowledged at consistency level `quorum`, but too few replicas stored version 1/A of x.
# Shrunk (stopped early) from seed 0 of scenarios/dynamo/lossy.yaml with nodes=[A] and
# network={latency: 1ms} and faults=~ and clients=~ and script=[{at: 0s, through: A, do: put x 1}]
# and run.for=1s and expect={always: [acknowledged_writes_durable]} and
# config.flaw=acknowledges_before_sync:
#   from 0 faults, 1 request, 1 node, 2.00ms, 4 events
#   to   0 faults, 1 request, 1 node, 0ns, 3 events
# Some choices are random: it fails on 40 of the first 40 seeds.
#   sim replay scenarios/dynamo/flaws/acknowledges_before_sync.yaml --seed 0
about: >-
  Reproduces a known bug: a replica acknowledges a write that is not on its disk yet. This violates
  the `acknowledged_writes_durable` property.
protocol: dynamo
nodes: [A]
config: { flaw: acknowledges_before_sync }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: put x 1 }
run: { for: 1ns, seeds: 0..1 }
expect: { violated: [acknowledged_writes_durable] }
