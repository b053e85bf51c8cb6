# versions_never_regress does not hold under the flaw rollback_deletes_key: A replaced version 1/A
# of y with the older version 0/A.
# Shrunk from seed 0 of scenarios/quorum_store/lossy.yaml with config.flaw=rollback_deletes_key:
#   from 0 faults, 15 requests, 5 nodes, 243ms, 254 events
#   to   0 faults, 1 request, 2 nodes, 1 decision, 55.0ms, 12 events
# It fails on every seed.
#   sim replay scenarios/quorum_store/flaws/rollback_deletes_key.yaml --seed 0
about: >-
  Reproduces a known bug: a write that does not reach a quorum is rolled back by deleting the key,
  which also loses the previous value. This violates the `versions_never_regress` property.
protocol: quorum_store
nodes: [A, B]
config: { flaw: rollback_deletes_key }
network: { latency: 4ms }
disk: { fsync: 1ms }
clients: { count: 1, retry: 50ms }
script:
  - { at: 0s, by: c1, do: put y 1 }
schedule:
  - message: B -> A Value#1
    delay: 40ms
run: { for: 56ms, seeds: 0..1 }
expect: { violated: [versions_never_regress] }
