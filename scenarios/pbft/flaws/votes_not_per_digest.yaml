# no_conflicting_prepares does not hold under the flaw votes_not_per_digest: in view 0 at sequence
# number 1, C prepared batch 6f33, but D prepared batch 5a31.
# Shrunk from seed 0 of scenarios/pbft/equivocating_primary.yaml with
# config.flaw=votes_not_per_digest and faults.0.towards=C:
#   from 1 fault, 1 request, 4 nodes, 73.5ms, 19 events
#   to   1 fault, 1 request, 4 nodes, 2.00ms, 13 events
# It fails on every seed.
#   sim replay scenarios/pbft/flaws/votes_not_per_digest.yaml --seed 0
about: >-
  Reproduces a known bug: votes are counted per sequence number, regardless of which batch they are
  for. This violates the `no_conflicting_prepares` property.
protocol: pbft
nodes: [A, B, C, D]
config: { flaw: votes_not_per_digest }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: put k3 1 }
faults:
  - towards: C
    byzantine: A
    how: equivocate
    at: 0s
run: { for: 2100us, seeds: 0..1 }
expect: { violated: [no_conflicting_prepares] }
