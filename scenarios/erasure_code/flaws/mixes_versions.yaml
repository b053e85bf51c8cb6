# linearizable does not hold under the flaw mixes_versions: key x is not linearizable: impossible
# result (times in ms):
#   c2#1  20.000..22.000  get x    returned 601295421442
# Shrunk (stopped early) from seed 0 of scenarios/erasure_code/flaws/mixes_versions.yaml:
#   from 0 faults, 3 requests, 3 nodes, 1 decision, 50.0ms, 34 events
#   to   0 faults, 3 requests, 3 nodes, 1 decision, 23.7ms, 34 events
# Some choices are random: it fails on 40 of the first 40 seeds.
#   sim replay scenarios/erasure_code/flaws/mixes_versions.yaml --seed 0
about: >-
  Reproduces a known bug: a read combines the newest shard from each disk, even if their versions
  differ. This violates the `linearizable` property.
protocol: erasure_code
nodes: [A, B, C]
config: { flaw: mixes_versions }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: put x 1 }
  - { at: 0s, through: A, do: put x 2 }
  - { at: 20ms, through: C, do: get x }
schedule:
  - message: A -> C Store#2
    drop: true
run: { for: 23750us, seeds: 0..1 }
expect: { violated: [linearizable] }
