# no_stale_quorum_reads does not hold under the flaw no_causal_context: c1#3 read `1 (1/A), 2 (2/A)`
# from key k3, although an earlier quorum operation had already observed `2 (2/A)`.
# Shrunk from seed 0 of scenarios/dynamo/lossy.yaml with config.flaw=no_causal_context:
#   from 2 faults, 125 requests, 5 nodes, 12.0s, 4,909 events
#   to   0 faults, 3 requests, 1 node, 1ns, 10 events
# It fails on every seed.
#   sim replay scenarios/dynamo/flaws/no_causal_context.yaml --seed 0
about: >-
  Reproduces a known bug: writes carry no causal context, so an overwritten value is kept alongside
  the new one. This violates the `no_stale_quorum_reads` property.
protocol: dynamo
nodes: [A]
config: { flaw: no_causal_context }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: put k3 1 at quorum }
  - { at: 0s, through: A, do: put k3 2 at all }
  - { at: 0s, through: A, do: get k3 at quorum }
run: { for: 1ns, seeds: 0..1 }
expect: { violated: [no_stale_quorum_reads] }
