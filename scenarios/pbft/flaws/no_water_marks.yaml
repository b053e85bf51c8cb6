# votes_within_water_marks does not hold under the flaw no_water_marks: B voted for sequence number
# 1001, above its high water mark 32.
# Shrunk from seed 0 of scenarios/pbft/sequence_number_exhaustion.yaml with
# config.flaw=no_water_marks:
#   from 1 fault, 1 request, 4 nodes, 67.7ms, 11 events
#   to   1 fault, 1 request, 4 nodes, 1.00ms, 8 events
# It fails on every seed.
#   sim replay scenarios/pbft/flaws/no_water_marks.yaml --seed 0
about: >-
  Reproduces a known bug: sequence numbers beyond the water marks are accepted. This violates the
  `votes_within_water_marks` property.
protocol: pbft
nodes: [A, B, C, D]
config: { flaw: no_water_marks }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: put k3 1 }
faults:
  - byzantine: A
    how: far_ahead
    at: 0s
run: { for: 1100us, seeds: 0..1 }
expect: { violated: [votes_within_water_marks] }
