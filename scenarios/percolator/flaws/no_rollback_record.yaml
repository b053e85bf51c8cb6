# atomic_commit does not hold under the flaw no_rollback_record: the outcome of transaction @1 was
# `undone` on A, but `committed @2` on B.
# Shrunk from seed 1 of scenarios/percolator/delayed_messages.yaml with
# config.flaw=no_rollback_record:
#   from 0 faults, 46 requests, 3 nodes, 2.41s, 1,656 events
#   to   0 faults, 1 request, 2 nodes, 1 decision, 66.0ms, 19 events
# It fails on every seed.
#   sim replay scenarios/percolator/flaws/no_rollback_record.yaml --seed 0
about: >-
  Reproduces a known bug: a node reports a transaction as aborted, but later allows it to acquire
  locks and commit. This violates the `atomic_commit` property.
protocol: percolator
nodes: [A, B]
config: { flaw: no_rollback_record, lock_ttl: 40ms }
network: { latency: 4ms }
script:
  - { at: 0s, through: A, do: append y locking x }
schedule:
  - message: c1 -> B request#2
    delay: 50ms
run: { for: 67ms, seeds: 0..1 }
expect: { violated: [atomic_commit] }
