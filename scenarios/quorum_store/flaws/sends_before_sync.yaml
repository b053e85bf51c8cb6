# one_value_per_version does not hold under the flaw sends_before_sync: A stored y = 2 (1/A),
# but another node stored 1 (1/A) under the same version.
# Shrunk from seed 4 of scenarios/quorum_store/coordinator_restarts.yaml with
# config.flaw=sends_before_sync:
#   from 1 fault, 86 requests, 3 nodes, 4.29s, 1,996 events
#   to   1 fault, 2 requests, 3 nodes, 1 decision, 151ms, 26 events
# It fails on every seed.
#   sim replay scenarios/quorum_store/flaws/sends_before_sync.yaml --seed 0
about: >-
  Reproduces a known bug: a coordinator sends a version before storing it, loses it in a crash, and
  reuses it for another value. This violates the `one_value_per_version` property.
protocol: quorum_store
nodes: [A, B, C]
config: { flaw: sends_before_sync }
network: { latency: 25ms }
disk: { fsync: 20ms }
clients: { count: 1 }
script:
  - { at: 0s, by: c1, do: put y 1 }
  - { at: 81ms, through: A, do: put y 2 }
faults:
  - crash: A
    at: 80ms
    until: 81ms
schedule:
  - message: A -> C Write#1
    drop: true
run: { for: 160ms, seeds: 0..1 }
expect: { violated: [one_value_per_version] }
