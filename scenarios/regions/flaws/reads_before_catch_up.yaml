# linearizable does not hold under the flaw reads_before_catch_up: key y is not linearizable: 2
# operations conflict (times in ms):
#   c1#1  50.000..95.000    put y 1  returned done
#   c2#1  140.000..140.000  get y    returned absent
# Shrunk from seed 4 of scenarios/regions/swarm.yaml with config.flaw=reads_before_catch_up:
#   from 26 faults, 530 requests, 3 nodes, 22.0s, 6,135 events
#   to   0 faults, 3 requests, 3 nodes, 150ms, 63 events
# It fails on every seed.
#   sim replay scenarios/regions/flaws/reads_before_catch_up.yaml --seed 0
about: >-
  Reproduces a known bug: a new leaseholder serves reads before it has applied all of its
  predecessor's writes. This violates the `linearizable` property.
protocol: regions
nodes: [eu, us, asia]
config: { flaw: reads_before_catch_up }
network: { latency: 1ms }
disk: { fsync: 18ms }
script:
  - { at: 50ms, through: eu, do: put y 1 }
  - { at: 50ms, through: eu, do: move y asia }
  - { at: 140ms, through: asia, do: get y }
run: { for: 150ms, seeds: 0..1 }
expect: { violated: [linearizable] }
