# minimal_key_movement does not hold under the flaw modulo_n_hashing: key_0 moved from server6 to
# server5, although neither server was added or removed.
# Shrunk (stopped early) from seed 2 of scenarios/consistent_hashing/churn.yaml with
# config.flaw=modulo_n_hashing:
#   from 0 faults, 9 requests, 1 node, 174ms, 33 events
#   to   0 faults, 3 requests, 1 node, 3.99ms, 9 events
# Some choices are random: other seeds may pass.
#   sim replay scenarios/consistent_hashing/flaws/modulo_n_hashing.yaml --seed 8
about: >-
  Reproduces a known bug: keys are placed by hash modulo the number of virtual nodes, so any change
  moves most keys. This violates the `minimal_key_movement` property.
protocol: consistent_hashing
nodes: [Ring]
config: { flaw: modulo_n_hashing, virtual_nodes: 1, replicas: 1 }
network: { latency: 1ms }
script:
  - { at: 0s, through: Ring, do: add server5 }
  - { at: 0s, through: Ring, do: add server6 weight 1.5 }
  - { at: 3991914ns, through: Ring, do: add server2 }
run: { for: 3991915ns, seeds: 8..9 }
expect: { violated: [minimal_key_movement] }
