# completeness does not hold under the flaw never_probes_last_member: not satisfied within 12s of
# the last fault: A and B believe that C is alive.
# Shrunk from seed 0 of scenarios/swim/crashes.yaml with config.flaw=never_probes_last_member:
#   from 2 faults, 0 requests, 20 nodes, 20.0s, 7,669 events
#   to   1 fault, 0 requests, 3 nodes, 12.0s, 478 events
# It fails on every seed.
#   sim replay scenarios/swim/flaws/never_probes_last_member.yaml --seed 0
about: >-
  Reproduces a known bug: the last member in the list is never pinged, so its crash goes unnoticed.
  This violates the `completeness` property.
protocol: swim
nodes: [A, B, C]
config: { flaw: never_probes_last_member }
network: { latency: 1ms }
faults:
  - crash: C
    at: 0s
run: { for: 12s, seeds: 0..1 }
expect: { eventually: { completeness: 12s }, violated: [completeness] }
