# no_conflicting_proposals does not hold under the flaw sequence_reuse: A proposed two batches, c62a
# and ec09, at sequence number 1 in view 0.
# Shrunk from seed 0 of scenarios/pbft/primary_restarts.yaml with config.flaw=sequence_reuse:
#   from 1 fault, 6 requests, 4 nodes, 234ms, 176 events
#   to   1 fault, 2 requests, 1 node, 2.00ms, 8 events
# It fails on every seed.
#   sim replay scenarios/pbft/flaws/sequence_reuse.yaml --seed 0
about: >-
  Reproduces a known bug: a primary reuses sequence numbers that it assigned before a crash. This
  violates the `no_conflicting_proposals` property.
protocol: pbft
nodes: [A]
config: { flaw: sequence_reuse }
network: { latency: 1ms }
clients: { count: 1 }
script:
  - { at: 0s, through: A, do: delete z }
  - { at: 1ms, by: c1, do: delete z }
faults:
  - crash: A
    at: 1ms
    until: 2ms
run: { for: 2100us, seeds: 0..1 }
expect: { violated: [no_conflicting_proposals] }
