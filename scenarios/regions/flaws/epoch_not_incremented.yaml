# one_leaseholder_per_epoch does not hold under the flaw epoch_not_incremented: asia and D both held
# the lease for shard 3 in epoch 1.
# Shrunk from seed 0 of scenarios/regions/swarm.yaml with config.flaw=epoch_not_incremented:
#   from 18 faults, 32 requests, 4 nodes, 10.3s, 1,369 events
#   to   1 fault, 0 requests, 4 nodes, 1.30s, 197 events
# It fails on every seed.
#   sim replay scenarios/regions/flaws/epoch_not_incremented.yaml --seed 0
about: >-
  Reproduces a known bug: the epoch stays the same when the lease moves, so replicas obey both the
  old and the new leaseholder. This violates the `one_leaseholder_per_epoch` property.
protocol: regions
nodes: [eu, us, asia, D]
config: { flaw: epoch_not_incremented }
network: { latency: 1ms }
faults:
  - crash: asia
    at: 10ms
run: { for: 1400ms, seeds: 0..1 }
expect: { violated: [one_leaseholder_per_epoch] }
