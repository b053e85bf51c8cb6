# acknowledged_writes_durable does not hold under the flaw rollback_deletes_key: A discarded z = 1
# (1/A) before all replicas had stored it.
# Shrunk from seed 0 of scenarios/dynamo/lossy.yaml with config.flaw=rollback_deletes_key:
#   from 2 faults, 8 requests, 5 nodes, 185ms, 75 events
#   to   0 faults, 1 request, 2 nodes, 1 decision, 100ms, 9 events
# It fails on every seed.
#   sim replay scenarios/dynamo/flaws/rollback_deletes_key.yaml --seed 0
about: >-
  Reproduces a known bug: a write that fails to reach a quorum is undone by deleting the key, which
  also destroys the previous value. This violates the `acknowledged_writes_durable` property.
protocol: dynamo
nodes: [A, B]
config: { flaw: rollback_deletes_key }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: put z 1 at all }
schedule:
  - message: A -> B Write#1
    drop: true
run: { for: 110ms, seeds: 0..1 }
expect: { violated: [acknowledged_writes_durable] }
