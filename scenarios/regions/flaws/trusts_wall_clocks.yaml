# bounded_staleness does not hold under the flaw trusts_wall_clocks: c1#1 read version 0.0 of x,
# although version 1.2 had been acknowledged 1002ms earlier.
# Shrunk from seed 65 of scenarios/regions/swarm.yaml with config.flaw=trusts_wall_clocks:
#   from 18 faults, 564 requests, 6 nodes, 22.0s, 12,036 events
#   to   1 fault, 2 requests, 1 node, 1.10s, 10 events
# It fails on every seed.
#   sim replay scenarios/regions/flaws/trusts_wall_clocks.yaml --seed 0
about: >-
  Reproduces a known bug: a replica's staleness is computed by comparing the wall clocks of two
  regions. This violates the `bounded_staleness` property.
protocol: regions
nodes:
  - name: eu
    clock: { skew: -2s }
config: { flaw: trusts_wall_clocks }
network: { latency: 1ms }
clients: { count: 1 }
script:
  - { at: 0s, through: eu, do: put x 1 }
  - { at: 1002ms, by: c1, do: get x within 1s }
faults:
  - crash: eu
    at: 1ms
    until: 1s
run: { for: 1100ms, seeds: 0..1 }
expect: { violated: [bounded_staleness] }
