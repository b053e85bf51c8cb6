# linearizable does not hold under the flaw reads_partial_writes: key x is not linearizable: 2
# operations conflict (times in ms):
#   c2#1  40.000..42.000  get x    returned 2
#   c3#1  60.000..62.000  get x    returned 1
# Shrunk (stopped early) from seed 0 of scenarios/erasure_code/flaws/reads_partial_writes.yaml:
#   from 1 fault, 4 requests, 4 nodes, 80.0ms, 45 events
#   to   1 fault, 4 requests, 4 nodes, 65.0ms, 45 events
# Some choices are random: it fails on 40 of the first 40 seeds.
#   sim replay scenarios/erasure_code/flaws/reads_partial_writes.yaml --seed 0
about: >-
  Reproduces a known bug: a read returns a version that is not yet on a write quorum, so the next
  read can return an older one. This violates the `linearizable` property.
protocol: erasure_code
nodes: [A, B, C, D]
config: { flaw: reads_partial_writes }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: put x 1 }
  - { at: 20ms, through: A, do: put x 2 }
  - { at: 40ms, through: B, do: get x }
  - { at: 60ms, through: C, do: get x }
faults:
  - partition: A,B | C,D
    at: 22500us
run: { for: 65ms, seeds: 0..1 }
expect: { violated: [linearizable] }
