# replicas_converge does not hold under the flaw merkle_tree_ignores_values: not satisfied within
# 2500ms of the last fault: A stores {k3: nothing after 1/B}; B stores {k3: nothing after 2/B}.
# Shrunk from seed 0 of scenarios/causal_store/offline_replicas.yaml with
# config.flaw=merkle_tree_ignores_values:
#   from 4 faults, 157 requests, 3 nodes, 10.0s, 1,056 events
#   to   1 fault, 2 requests, 2 nodes, 2.60s, 67 events
# It fails on every seed.
#   sim replay scenarios/causal_store/flaws/merkle_tree_ignores_values.yaml --seed 0
about: >-
  Reproduces a known bug: the Merkle tree hashes only the keys, so anti-entropy misses keys whose
  values differ. This violates the `replicas_converge` property.
protocol: causal_store
nodes: [A, B]
config: { flaw: merkle_tree_ignores_values }
network: { latency: 50ms }
disk: { fsync: 5ms }
script:
  - { at: 0s, through: B, do: delete k3 }
  - { at: 0s, through: B, do: delete k3 }
schedule:
  - crash: A
    when: { step: Copies#1, after_effect: 2 }
    lasting: 10ms
run: { for: 2600ms, seeds: 0..1 }
expect: { eventually: { replicas_converge: 2500ms }, violated: [replicas_converge] }
