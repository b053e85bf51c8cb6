# ring_agreement does not hold under the flaw per_process_hash_seed: B disagrees with the other
# nodes about the placement of keys in epoch 1.
# Shrunk from seed 0 of scenarios/dynamo/lossy.yaml with config.flaw=per_process_hash_seed:
#   from 2 faults, 0 requests, 5 nodes, 5.39ms, 8 events
#   to   0 faults, 0 requests, 2 nodes, 1.00ms, 3 events
# It fails on every seed.
#   sim replay scenarios/dynamo/flaws/per_process_hash_seed.yaml --seed 0
about: >-
  Reproduces a known bug: each process uses a different hash seed, so nodes disagree about the
  replicas of a key. This violates the `ring_agreement` property.
protocol: dynamo
nodes: [A, B]
config: { flaw: per_process_hash_seed }
network: { latency: 1ms }
run: { for: 1100us, seeds: 0..1 }
expect: { violated: [ring_agreement] }
