# writes_survive_region_loss does not hold under the flaw acknowledges_early: node us acknowledged
# version 1.2 of shard 2 when it was stored in only one region.
# Shrunk from seed 0 of scenarios/regions/region_lost.yaml with config.flaw=acknowledges_early:
#   from 1 fault, 3 requests, 3 nodes, 146ms, 34 events
#   to   0 faults, 1 request, 3 nodes, 100ms, 18 events
# It fails on every seed.
#   sim replay scenarios/regions/flaws/acknowledges_early.yaml --seed 0
about: >-
  Reproduces a known bug: a write is acknowledged before it has been replicated outside the
  leaseholder's region. This violates the `writes_survive_region_loss` property.
protocol: regions
nodes:
  - name: eu
    region: eu
  - name: us
    region: us
  - name: asia
    region: asia
config: { flaw: acknowledges_early }
network: { latency: 1ms, regions: { eu -> us: 40ms, us -> asia: 50ms, eu -> asia: 100ms } }
script:
  - { at: 100ms, through: us, do: put k4 1 }
run: { for: 110ms, seeds: 0..1 }
expect: { violated: [writes_survive_region_loss] }
