# no_resurrected_values does not hold under the flaw resurrects_overwritten_values: B restored x = 1
# (write 1/B) after learning that this value had been overwritten.
# Shrunk from seed 0 of scenarios/causal_store/offline_replicas.yaml with
# config.flaw=resurrects_overwritten_values:
#   from 4 faults, 58 requests, 3 nodes, 3.07s, 352 events
#   to   0 faults, 3 requests, 2 nodes, 24.0ms, 23 events
# It fails on every seed.
#   sim replay scenarios/causal_store/flaws/resurrects_overwritten_values.yaml --seed 0
about: >-
  Reproduces a known bug: an overwritten value is restored if another node still has it. This
  violates the `no_resurrected_values` property.
protocol: causal_store
nodes: [A, B]
config: { flaw: resurrects_overwritten_values }
network: { latency: 10ms }
disk: { fsync: 1ms }
script:
  - { at: 0s, through: B, do: put x 1 }
  - { at: 10ms, through: B, do: put x 1 }
  - { at: 12ms, through: A, do: put x 1 }
run: { for: 25ms, seeds: 0..1 }
expect: { violated: [no_resurrected_values] }
