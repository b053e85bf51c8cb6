# stays_in_region does not hold under the flaw copies_everywhere: node berlin stored shard 1, which
# was pinned to another region.
# Shrunk from seed 1 of scenarios/regions/pinned.yaml with config.flaw=copies_everywhere:
#   from 1 fault, 0 requests, 7 nodes, 43.1ms, 24 events
#   to   0 faults, 0 requests, 3 nodes, 40.0ms, 4 events
# It fails on every seed.
#   sim replay scenarios/regions/flaws/copies_everywhere.yaml --seed 0
about: >-
  Reproduces a known bug: a row that is pinned to one region is replicated to all regions. This
  violates the `stays_in_region` property.
protocol: regions
nodes:
  - name: oregon
    region: us
  - name: osaka
    region: asia
  - name: berlin
    region: eu
config: { flaw: copies_everywhere, pinned: 1 }
network: { latency: 1ms, regions: { eu -> us: 40ms, us -> asia: 50ms, eu -> asia: 100ms } }
run: { for: 41ms, seeds: 0..1 }
expect: { violated: [stays_in_region] }
