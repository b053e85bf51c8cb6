# lease_is_exclusive does not hold under the flaw reads_without_lease: node eu was still serving
# reads of shard 1 under its lease from epoch 1 after node asia had acquired the lease in epoch 2.
# Shrunk from seed 0 of scenarios/regions/region_isolated.yaml with config.flaw=reads_without_lease:
#   from 3 faults, 108 requests, 3 nodes, 3.32s, 931 events
#   to   1 fault, 1 request, 3 nodes, 1.10s, 91 events
# It fails on every seed.
#   sim replay scenarios/regions/flaws/reads_without_lease.yaml --seed 0
about: >-
  Reproduces a known bug: a partitioned leaseholder keeps serving reads while its successor accepts
  writes. This violates the `lease_is_exclusive` property.
protocol: regions
nodes:
  - name: eu
    region: eu
  - name: us
    region: us
  - name: asia
    region: asia
config: { flaw: reads_without_lease }
network: { latency: 1ms, regions: { eu -> us: 40ms, us -> asia: 50ms, eu -> asia: 100ms } }
script:
  - { at: 1100ms, through: eu, do: get x }
faults:
  - partition: eu | us,asia
    at: 100ms
run: { for: 1200ms, seeds: 0..1 }
expect: { violated: [lease_is_exclusive] }
