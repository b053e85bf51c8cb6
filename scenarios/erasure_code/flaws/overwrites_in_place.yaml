# data_reconstructible does not hold under the flaw overwrites_in_place: cannot reconstruct version
# 1/A of x: too few shards remain (2 left, 3 needed).
# Shrunk (stopped early) from seed 0 of scenarios/erasure_code/flaws/overwrites_in_place.yaml:
#   from 1 fault, 2 requests, 4 nodes, 23.0ms, 31 events
#   to   0 faults, 2 requests, 4 nodes, 23.0ms, 31 events
# Some choices are random: it fails on 40 of the first 40 seeds.
#   sim replay scenarios/erasure_code/flaws/overwrites_in_place.yaml --seed 0
about: >-
  Reproduces a known bug: a disk drops its old shard when the new one arrives, before the new
  version is complete. This violates the `data_reconstructible` property.
protocol: erasure_code
nodes: [A, B, C, D]
config: { flaw: overwrites_in_place, parity: 1 }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: put x 1 }
  - { at: 20ms, through: A, do: put x 2 }
run: { for: 23000001ns, seeds: 0..1 }
expect: { violated: [data_reconstructible] }
