# unique_leases does not hold under the flaw reuses_lease_ids: A reset its lease counter to 0 when
# it restarted, although the counter had already reached 1. From scenarios/cache/swarm.yaml with
# config.flaw=reuses_lease_ids:
#   from 24 faults, 10 requests, 5 nodes, 2.14s, 364 events
#   to   1 fault, 1 request, 2 nodes, 30.0ms, 9 events
# It fails on every seed.
#   sim replay scenarios/cache/flaws/reuses_lease_ids.yaml --seed 0
about: >-
  Reproduces a known bug: after a restart, a node reuses lease numbers and mistakes an old cache
  fill for a new one. This violates the `unique_leases` property.
protocol: cache
nodes: [D, A]
config: { flaw: reuses_lease_ids }
network: { latency: 1ms }
script:
  - { at: 10ms, through: A, do: get x }
faults:
  - { crash: A, at: 20ms, until: 30ms }
run: { for: 40ms, seeds: 0..1 }
expect: { violated: [unique_leases] }
