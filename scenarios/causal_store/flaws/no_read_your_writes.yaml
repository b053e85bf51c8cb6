# session_guarantees does not hold under the flaw no_read_your_writes: request c2#2 (`get y`)
# returned the stale result `nothing`: it reflected the writes [], but the client had already seen
# [1/B].
# Shrunk from seed 2 of scenarios/causal_store/offline_replicas.yaml with
# config.flaw=no_read_your_writes:
#   from 4 faults, 167 requests, 3 nodes, 12.0s, 1,291 events
#   to   2 faults, 2 requests, 2 nodes, 300ms, 14 events
# It fails on every seed.
#   sim replay scenarios/causal_store/flaws/no_read_your_writes.yaml --seed 0
about: >-
  Reproduces a known bug: a client that switches to another node may not see its own writes there.
  This violates the `session_guarantees` property.
protocol: causal_store
nodes: [A, B]
config: { flaw: no_read_your_writes }
network: { latency: 10ms }
disk: { fsync: 1ms }
clients: { count: 3 }
script:
  - { at: 0s, by: c2, do: put y 1 }
  - { at: 20ms, by: c2, do: get y }
faults:
  - partition: A | B
    at: 0s
  - crash: B
    at: 20ms
run: { for: 300ms, seeds: 0..1 }
expect: { violated: [session_guarantees] }
