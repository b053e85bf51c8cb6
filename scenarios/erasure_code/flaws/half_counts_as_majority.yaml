# linearizable does not hold under the flaw half_counts_as_majority: key x is not linearizable: 2
# operations conflict (times in ms):
#   c1#1  0.000..0.000  put x 2  returned done
#   c2#1  1.000..1.000  get x    returned absent
# Shrunk (stopped early) from seed 0 of scenarios/erasure_code/flaws/half_counts_as_majority.yaml:
#   from 1 fault, 2 requests, 2 nodes, 1.27s, 13 events
#   to   1 fault, 2 requests, 2 nodes, 35.6ms, 9 events
# Some choices are random: it fails on 40 of the first 40 seeds.
#   sim replay scenarios/erasure_code/flaws/half_counts_as_majority.yaml --seed 0
about: >-
  Reproduces a known bug: with equal numbers of data and parity shards, half of the disks count as a
  write quorum. This violates the `linearizable` property.
protocol: erasure_code
nodes: [A, C]
config: { flaw: half_counts_as_majority }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: put x 2 }
  - { at: 1ms, through: C, do: get x }
faults:
  - partition: A | C
    at: 0s
run: { for: 35667959ns, seeds: 0..1 }
expect: { violated: [linearizable] }
