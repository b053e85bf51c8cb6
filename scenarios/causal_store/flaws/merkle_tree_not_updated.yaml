# replicas_converge does not hold under the flaw merkle_tree_not_updated: not satisfied within 3s of
# the last fault: A stores {x: 1 (1/A)}; B stores {}.
# Shrunk (stopped early) from seed 0 of scenarios/causal_store/offline_replicas.yaml with
# config.flaw=merkle_tree_not_updated and nodes=[A, B] and clients=~ and network={latency: 10ms} and
# disk={fsync: 1ms} and faults=[{partition: A | B, at: 0s, until: 100ms}] and script=[{at: 0s,
# through: A, do: put x 1}] and run.for=4s and expect={eventually: {replicas_converge: 3s}}:
#   from 1 fault, 1 request, 2 nodes, 3.20s, 69 events
#   to   1 fault, 1 request, 2 nodes, 3.01s, 66 events
# Some choices are random: it fails on 40 of the first 40 seeds.
#   sim replay scenarios/causal_store/flaws/merkle_tree_not_updated.yaml --seed 0
about: >-
  Reproduces a known bug: client writes are not added to the Merkle tree, so anti-entropy does not
  find them. This violates the `replicas_converge` property.
protocol: causal_store
nodes: [A, B]
config: { flaw: merkle_tree_not_updated }
network: { latency: 10ms }
script:
  - { at: 0s, through: A, do: put x 1 }
faults:
  - partition: A | B
    at: 0s
    until: 1ms
run: { for: 3010000001ns, seeds: 0..1 }
expect: { eventually: { replicas_converge: 3s }, violated: [replicas_converge] }
