# read_your_writes does not hold under the flaw no_read_your_writes: c1#2 read version 0.0 of y,
# although its client had already seen version 1.2.
# Shrunk from seed 1 of scenarios/regions/swarm.yaml with config.flaw=no_read_your_writes:
#   from 19 faults, 436 requests, 3 nodes, 22.0s, 6,813 events
#   to   0 faults, 2 requests, 2 nodes, 3.20ms, 15 events
# It fails on every seed.
#   sim replay scenarios/regions/flaws/no_read_your_writes.yaml --seed 0
about: >-
  Reproduces a known bug: a client that reads from a nearby replica may not see its own earlier
  write. This violates the `read_your_writes` property.
protocol: regions
nodes: [eu, us]
config: { flaw: no_read_your_writes }
network: { latency: 1ms }
script:
  - { at: 0s, through: eu, do: put y 1 async }
  - { at: 0s, through: eu, do: get y within 1s }
run: { for: 3200us, seeds: 0..1 }
expect: { violated: [read_your_writes] }
