# data_reconstructible does not hold under the flaw acknowledges_before_sync: cannot reconstruct
# version 1/A of x: too few shards remain (0 left, 1 needed).
# Shrunk (stopped early) from seed 0 of scenarios/erasure_code/flaws/acknowledges_before_sync.yaml:
#   from 1 fault, 1 request, 3 nodes, 30.0ms, 18 events
#   to   1 fault, 1 request, 1 node, 2.00ms, 6 events
# Some choices are random: it fails on 40 of the first 40 seeds.
#   sim replay scenarios/erasure_code/flaws/acknowledges_before_sync.yaml --seed 0
about: >-
  Reproduces a known bug: a disk acknowledges a shard before it is durable, so a crash can lose it.
  This violates the `data_reconstructible` property.
protocol: erasure_code
nodes: [A]
config: { flaw: acknowledges_before_sync }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: put x 1 }
faults:
  - crash: A
    at: 1ms
    until: 2ms
run: { for: 2000001ns, seeds: 0..1 }
expect: { violated: [data_reconstructible] }
