# refused_has_no_effect does not hold under the flaw refuses_after_writing: c1#2 read y = 1,
# although the request that wrote this value (c1#1) was refused.
# Shrunk from seed 0 of scenarios/dynamo/lossy.yaml with config.flaw=refuses_after_writing:
#   from 2 faults, 128 requests, 5 nodes, 12.0s, 4,617 events
#   to   0 faults, 2 requests, 2 nodes, 1 decision, 110ms, 20 events
# It fails on every seed.
#   sim replay scenarios/dynamo/flaws/refuses_after_writing.yaml --seed 0
about: >-
  Reproduces a known bug: a write that fails to reach a quorum is reported as failed, but some
  replicas keep it and clients can read it. This violates the `refused_has_no_effect` property.
protocol: dynamo
nodes: [A, B]
config: { flaw: refuses_after_writing }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: put y 1 at all }
  - { at: 0s, through: A, do: get y at quorum }
schedule:
  - message: B -> A Written#1
    drop: true
run: { for: 110ms, seeds: 0..1 }
expect: { violated: [refused_has_no_effect] }
