# members_are_up does not hold under the flaw never_fails_over: not satisfied within 3s of the last
# fault: the ring still includes nodes that are down: {C}.
# Shrunk from seed 0 of scenarios/dynamo/failover.yaml with config.flaw=never_fails_over:
#   from 1 fault, 381 requests, 5 nodes, 6.00s, 4,990 events
#   to   1 fault, 0 requests, 4 nodes, 3.00s, 333 events
# It fails on every seed.
#   sim replay scenarios/dynamo/flaws/never_fails_over.yaml --seed 0
about: >-
  Reproduces a known bug: a dead node is never removed from the ring, so its keys are permanently
  one replica short. This violates the `members_are_up` property.
protocol: dynamo
nodes: [A, B, C, D]
config: { flaw: never_fails_over, failover_after: 1s }
network: { latency: 1ms }
faults:
  - crash: C
    at: 0s
run: { for: 3100ms, seeds: 0..1 }
expect: { eventually: { members_are_up: 3s }, violated: [members_are_up] }
