# acknowledged_writes_on_quorum does not hold under the flaw acknowledges_before_sync: c1#1 was acknowledged
# when key x had been stored on only 1 of the required 2 disks.
# Shrunk from seed 0 of scenarios/quorum_store/lossy.yaml with config.flaw=acknowledges_before_sync:
#   from 0 faults, 4 requests, 5 nodes, 49.7ms, 36 events
#   to   0 faults, 1 request, 2 nodes, 17.0ms, 9 events
# It fails on every seed.
#   sim replay scenarios/quorum_store/flaws/acknowledges_before_sync.yaml --seed 0
about: >-
  Reproduces a known bug: a replica acknowledges a write that is not on its disk yet. This violates
  the `acknowledged_writes_on_quorum` property.
protocol: quorum_store
nodes: [A, B]
config: { flaw: acknowledges_before_sync }
network: { latency: 4ms }
disk: { fsync: 1ms }
script:
  - { at: 0s, through: A, do: put x 1 }
run: { for: 18ms, seeds: 0..1 }
expect: { violated: [acknowledged_writes_on_quorum] }
