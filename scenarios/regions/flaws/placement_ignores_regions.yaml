# data_residency does not hold under the flaw placement_ignores_regions: node iowa stored shard 3,
# which was pinned to another region.
# Shrunk from seed 0 of scenarios/regions/uneven_regions.yaml with
# config.flaw=placement_ignores_regions:
#   from 1 fault, 0 requests, 3 nodes, 1.00ms, 6 events
#   to   0 faults, 0 requests, 3 nodes, 0ns, 3 events
# It fails on every seed.
#   sim replay scenarios/regions/flaws/placement_ignores_regions.yaml --seed 0
about: >-
  Reproduces a known bug: nodes are assigned to regions round-robin instead of by their actual
  location, which misplaces replicas and pinned rows. This violates the `data_residency` property.
protocol: regions
nodes:
  - { name: paris, region: eu }
  - { name: dublin, region: eu }
  - { name: iowa, region: us }
config: { flaw: placement_ignores_regions, pinned: 1 }
network: { latency: 1ms, regions: { eu -> us: 40ms } }
run: { for: 1ns, seeds: 0..1 }
expect: { violated: [data_residency] }
