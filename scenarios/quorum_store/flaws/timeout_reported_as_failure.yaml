# linearizable does not hold under the flaw timeout_reported_as_failure: key x is not linearizable:
# impossible result (times in ms):
#   c1#1  20.000..36.000  get x  returned 1
# Shrunk from seed 0 of scenarios/quorum_store/lossy.yaml with
# config.flaw=timeout_reported_as_failure:
#   from 0 faults, 885 requests, 5 nodes, 20.0s, 18,317 events
#   to   0 faults, 2 requests, 2 nodes, 1 decision, 52.0ms, 17 events
# It fails on every seed.
#   sim replay scenarios/quorum_store/flaws/timeout_reported_as_failure.yaml --seed 0
about: >-
  Reproduces a known bug: a write that does not reach a quorum is reported as failed, although later
  reads may return it. This violates the `linearizable` property.
protocol: quorum_store
nodes: [A, B]
config: { flaw: timeout_reported_as_failure }
network: { latency: 4ms }
disk: { fsync: 1ms }
clients: { count: 1, retry: 50ms }
script:
  - { at: 0s, through: A, do: put x 1 }
  - { at: 20ms, by: c1, do: get x }
schedule:
  - message: B -> A Written#1
    delay: 40ms
run: { for: 52ms, seeds: 0..1 }
expect: { violated: [linearizable] }
