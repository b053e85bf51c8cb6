# atomic_commit does not hold under the flaw unilateral_abort: transaction `c1#2 x,y = 1` wrote only
# one of its two rows.
# Shrunk from seed 3 of scenarios/regions/swarm.yaml with config.flaw=unilateral_abort:
#   from 17 faults, 80 requests, 4 nodes, 9.80s, 2,501 events
#   to   0 faults, 3 requests, 2 nodes, 706ms, 89 events
# It fails on every seed.
#   sim replay scenarios/regions/flaws/unilateral_abort.yaml --seed 0
about: >-
  Reproduces a known bug: one region aborts a transaction on its own when the coordinator's region
  is lost. This violates the `atomic_commit` property.
protocol: regions
nodes: [eu, us]
config: { flaw: unilateral_abort }
network: { latency: 1ms }
disk: { fsync: 2ms }
script:
  - { at: 20ms, through: eu, do: move x us }
  - { at: 682ms, through: eu, do: 'put x,y 1' }
  - { at: 690ms, through: us, do: move x eu }
run: { for: 710ms, seeds: 0..1 }
expect: { violated: [atomic_commit] }
