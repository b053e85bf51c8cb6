# no_stale_quorum_reads does not hold under the flaw non_replica_serves_reads: c1#2 read `nothing`
# from key k3, although an earlier quorum operation had already observed `1 (1/B)`.
# Shrunk from seed 0 of scenarios/dynamo/lossy.yaml with config.flaw=non_replica_serves_reads:
#   from 2 faults, 127 requests, 5 nodes, 12.0s, 4,525 events
#   to   0 faults, 2 requests, 4 nodes, 3.20ms, 22 events
# It fails on every seed.
#   sim replay scenarios/dynamo/flaws/non_replica_serves_reads.yaml --seed 0
about: >-
  Reproduces a known bug: a node that is not a replica of a key replies that the key has no value.
  This violates the `no_stale_quorum_reads` property.
protocol: dynamo
nodes: [A, B, C, D]
config: { flaw: non_replica_serves_reads }
network: { latency: 1ms }
script:
  - { at: 0s, through: B, do: put k3 1 at quorum }
  - { at: 0s, through: B, do: get k3 at quorum }
run: { for: 3200us, seeds: 0..1 }
expect: { violated: [no_stale_quorum_reads] }
