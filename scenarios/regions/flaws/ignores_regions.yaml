# stays_in_region does not hold under the flaw ignores_regions: node iowa stored shard 3, which was
# pinned to another region.
# Shrunk from seed 0 of scenarios/regions/place_by_place.yaml with config.flaw=ignores_regions:
#   from 1 fault, 0 requests, 3 nodes, 1.00ms, 6 events
#   to   0 faults, 0 requests, 3 nodes, 0ns, 3 events
# It fails on every seed.
#   sim replay scenarios/regions/flaws/ignores_regions.yaml --seed 0
about: >-
  Reproduces a known bug: nodes are assigned to regions round-robin instead of by their actual
  location, which misplaces replicas and pinned rows. This violates the `stays_in_region` property.
protocol: regions
nodes:
  - { name: paris, region: eu }
  - { name: dublin, region: eu }
  - { name: iowa, region: us }
config: { flaw: ignores_regions, pinned: 1 }
network: { latency: 1ms, regions: { eu -> us: 40ms } }
run: { for: 1ns, seeds: 0..1 }
expect: { violated: [stays_in_region] }
