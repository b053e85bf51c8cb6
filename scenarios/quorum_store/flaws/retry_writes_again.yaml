# linearizable does not hold under the flaw retry_writes_again: key y is not linearizable: 2
# operations conflict (times in ms):
#   c3#1  100.000..118.000  put y 1   returned done
#   c2#1  140.000..148.000  get y     returned absent
# Shrunk from seed 0 of scenarios/quorum_store/lossy.yaml with config.flaw=retry_writes_again:
#   from 0 faults, 814 requests, 5 nodes, 20.0s, 21,989 events
#   to   0 faults, 3 requests, 2 nodes, 3 decisions, 150ms, 38 events
# It fails on every seed.
#   sim replay scenarios/quorum_store/flaws/retry_writes_again.yaml --seed 0
about: >-
  Reproduces a known bug: a retried write is assigned a new version and overwrites later writes by
  other clients. This violates the `linearizable` property.
protocol: quorum_store
nodes: [A, B]
config: { flaw: retry_writes_again }
network: { latency: 4ms }
disk: { fsync: 1ms }
clients: { count: 1, retry: 50ms }
script:
  - { at: 0s, by: c1, do: delete y }
  - { at: 100ms, through: B, do: put y 1 }
  - { at: 140ms, through: A, do: get y }
schedule:
  - message: A -> B Read#2
    delay: 40ms
  - message: A -> c1 reply#1
    delay: 40ms
  - message: c1 -> A request#2
    delay: 40ms
run: { for: 150ms, seeds: 0..1 }
expect: { violated: [linearizable] }
