# minimal_key_movement does not hold under the flaw modulo_n_hashing: version 2 of the ring moved k7
# from A to B, although neither node joined or left.
# Shrunk from seed 0 of scenarios/hash_ring/grows_and_shrinks.yaml with
# config.flaw=modulo_n_hashing:
#   from 0 faults, 112 requests, 5 nodes, 2.01s, 567 events
#   to   0 faults, 1 request, 4 nodes, 2.00ms, 9 events
# It fails on every seed.
#   sim replay scenarios/hash_ring/flaws/modulo_n_hashing.yaml --seed 0
about: >-
  Reproduces a known bug: keys are placed by hash modulo the number of nodes, so any change moves
  nearly all keys. This violates the `minimal_key_movement` property.
protocol: hash_ring
nodes:
  - Keeper
  - A
  - B
  - name: D
    config: { member: false }
config: { flaw: modulo_n_hashing }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: add D }
run: { for: 2100us, seeds: 0..1 }
expect: { violated: [minimal_key_movement] }
