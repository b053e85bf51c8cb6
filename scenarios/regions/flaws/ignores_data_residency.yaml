# data_residency does not hold under the flaw ignores_data_residency: node berlin stored shard 1,
# which was pinned to another region.
# Shrunk from seed 1 of scenarios/regions/data_residency.yaml with
# config.flaw=ignores_data_residency:
#   from 1 fault, 0 requests, 7 nodes, 43.1ms, 24 events
#   to   0 faults, 0 requests, 3 nodes, 40.0ms, 4 events
# It fails on every seed.
#   sim replay scenarios/regions/flaws/ignores_data_residency.yaml --seed 0
about: >-
  Reproduces a known bug: a row that is pinned to one region is replicated to all regions. This
  violates the `data_residency` property.
protocol: regions
nodes:
  - name: oregon
    region: us
  - name: osaka
    region: asia
  - name: berlin
    region: eu
config: { flaw: ignores_data_residency, pinned: 1 }
network: { latency: 1ms, regions: { eu -> us: 40ms, us -> asia: 50ms, eu -> asia: 100ms } }
run: { for: 41ms, seeds: 0..1 }
expect: { violated: [data_residency] }
