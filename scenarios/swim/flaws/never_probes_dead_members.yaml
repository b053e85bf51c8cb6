# accuracy does not hold under the flaw never_probes_dead_members: not satisfied within 8s of the
# last fault: B believes that A is dead; A believes that B is dead.
# Shrunk from seed 0 of scenarios/swim/partition.yaml with config.flaw=never_probes_dead_members:
#   from 1 fault, 0 requests, 6 nodes, 14.0s, 1,041 events
#   to   1 fault, 0 requests, 2 nodes, 9.30s, 110 events
# It fails on every seed.
#   sim replay scenarios/swim/flaws/never_probes_dead_members.yaml --seed 0
about: >-
  Reproduces a known bug: members that were declared dead are never pinged again, so the cluster
  stays split after a partition heals. This violates the `accuracy` property.
protocol: swim
nodes: [A, B]
config: { flaw: never_probes_dead_members }
network: { latency: 1ms }
faults:
  - partition: A | B
    at: 0s
    until: 1250ms
run: { for: 9300ms, seeds: 0..1 }
expect: { eventually: { accuracy: 8s }, violated: [accuracy] }
