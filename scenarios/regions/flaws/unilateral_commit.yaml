# atomic_commit does not hold under the flaw unilateral_commit: transaction `c1#2 x,k3 = 1` wrote
# only one of its two rows.
# Shrunk from seed 1 of scenarios/regions/swarm.yaml with config.flaw=unilateral_commit:
#   from 19 faults, 53 requests, 3 nodes, 6.47s, 1,273 events
#   to   0 faults, 3 requests, 2 nodes, 328ms, 61 events
# It fails on every seed.
#   sim replay scenarios/regions/flaws/unilateral_commit.yaml --seed 0
about: >-
  Reproduces a known bug: one region commits a transaction on its own when the coordinator's region
  is lost. This violates the `atomic_commit` property.
protocol: regions
nodes: [eu, us]
config: { flaw: unilateral_commit }
network: { latency: 1ms }
disk: { fsync: 13ms }
script:
  - { at: 0s, through: eu, do: move z us }
  - { at: 245ms, through: eu, do: 'put x,k3 1' }
  - { at: 250ms, through: us, do: move z eu }
run: { for: 330ms, seeds: 0..1 }
expect: { violated: [atomic_commit] }
