# acknowledged_writes_on_quorum does not hold under the flaw half_counts_as_majority: c1#1 was
# acknowledged when key x had been stored on only 1 of the required 2 disks.
# Shrunk from seed 0 of scenarios/quorum_store/even_cluster.yaml with
# config.flaw=half_counts_as_majority:
#   from 1 fault, 4 requests, 4 nodes, 92.7ms, 32 events
#   to   0 faults, 1 request, 2 nodes, 0ns, 4 events
# It fails on every seed.
#   sim replay scenarios/quorum_store/flaws/half_counts_as_majority.yaml --seed 0
about: >-
  Reproduces a known bug: two of four nodes count as a quorum, so two quorums may not overlap. This
  violates the `acknowledged_writes_on_quorum` property.
protocol: quorum_store
nodes: [A, B]
config: { flaw: half_counts_as_majority }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: put x 1 }
run: { for: 1ns, seeds: 0..1 }
expect: { violated: [acknowledged_writes_on_quorum] }
