# no_conflicting_prepares does not hold under the flaw primary_counts_as_preparer: in view 0 at
# sequence number 1, B prepared batch 5a31, but C prepared batch 6f33.
# Shrunk from seed 0 of scenarios/pbft/equivocating_primary.yaml with
# config.flaw=primary_counts_as_preparer and faults.0.towards=C:
#   from 1 fault, 1 request, 4 nodes, 70.1ms, 15 events
#   to   1 fault, 1 request, 4 nodes, 1.00ms, 10 events
# It fails on every seed.
#   sim replay scenarios/pbft/flaws/primary_counts_as_preparer.yaml --seed 0
about: >-
  Reproduces a known bug: the primary's proposal also counts as a prepare vote, as if the primary
  were a backup. This violates the `no_conflicting_prepares` property.
protocol: pbft
nodes: [A, B, C, D]
config: { flaw: primary_counts_as_preparer }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: put k3 1 }
faults:
  - towards: C
    byzantine: A
    how: equivocate
    at: 0s
run: { for: 1ms, seeds: 0..1 }
expect: { violated: [no_conflicting_prepares] }
