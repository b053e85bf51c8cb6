# same_copies does not hold under the flaw hashes_the_keys: not satisfied within 2500ms of the last
# fault: A stores {k3: nothing after 1/B}; B stores {k3: nothing after 2/B}.
# Shrunk from seed 0 of scenarios/causal_store/offline.yaml with config.flaw=hashes_the_keys:
#   from 4 faults, 157 requests, 3 nodes, 10.0s, 1,056 events
#   to   1 fault, 2 requests, 2 nodes, 2.60s, 67 events
# It fails on every seed.
#   sim replay scenarios/causal_store/flaws/hashes_the_keys.yaml --seed 0
about: >-
  Reproduces a known bug: the Merkle tree hashes only the keys, so anti-entropy misses keys whose
  values differ. This violates the `same_copies` property.
protocol: causal_store
nodes: [A, B]
config: { flaw: hashes_the_keys }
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
expect: { eventually: { same_copies: 2500ms }, violated: [same_copies] }
