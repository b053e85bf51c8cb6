# read_your_writes does not hold under the flaw split_resets_versions: c1#2 read version 1.2 of k3,
# although its client had already seen version 1.3.
# Shrunk from seed 0 of scenarios/regions/shard_splits.yaml with config.flaw=split_resets_versions:
#   from 0 faults, 193 requests, 3 nodes, 10.0s, 7,344 events
#   to   0 faults, 4 requests, 1 node, 4.20ms, 12 events
# It fails on every seed.
#   sim replay scenarios/regions/flaws/split_resets_versions.yaml --seed 0
about: >-
  Reproduces a known bug: after a split, the new shard restarts its version numbers at 1, although
  clients have seen higher versions. This violates the `read_your_writes` property.
protocol: regions
nodes: [eu]
config: { flaw: split_resets_versions }
network: { latency: 1ms }
clients: { count: 2 }
script:
  - { at: 0s, through: eu, do: put k3 1 }
  - { at: 0s, by: c2, do: split k3 }
  - { at: 0s, by: c1, do: put k3 2 }
  - { at: 0s, by: c1, do: put k3 3 }
run: { for: 4200us, seeds: 0..1 }
expect: { violated: [read_your_writes] }
