# reply does not hold under the flaw needs_every_region: c1#1 put k3 1 was not answered (outcome:
# unknown).
# Shrunk from seed 0 of scenarios/regions/region_dies.yaml with config.flaw=needs_every_region:
#   from 1 fault, 53 requests, 3 nodes, 12.0s, 1,259 events
#   to   1 fault, 1 request, 3 nodes, 6.00s, 506 events
# It fails on every seed.
#   sim replay scenarios/regions/flaws/needs_every_region.yaml --seed 0
about: >-
  Reproduces a known bug: a write waits for all regions, so an outage in one region blocks writes
  everywhere. This violates the `reply` property.
protocol: regions
nodes:
  - name: eu
    region: eu
  - name: us
    region: us
  - name: asia
    region: asia
config: { flaw: needs_every_region }
network: { latency: 1ms, regions: { eu -> us: 40ms, us -> asia: 50ms, eu -> asia: 100ms } }
script:
  - { at: 5s, through: eu, do: put k3 1 }
faults:
  - crash: asia
    at: 0s
run: { for: 6100ms, seeds: 0..1 }
expect: { eventually: { reply: 5s }, violated: [reply] }
