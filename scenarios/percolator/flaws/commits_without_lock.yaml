# atomic_commit does not hold under the flaw commits_without_lock: the outcome of transaction @1 was
# `undone` on B, but `committed @2` on A.
# Shrunk from seed 0 of scenarios/percolator/delayed_messages.yaml with
# config.flaw=commits_without_lock:
#   from 0 faults, 109 requests, 3 nodes, 3.57s, 2,038 events
#   to   0 faults, 1 request, 2 nodes, 3 decisions, 60.0ms, 19 events
# It fails on every seed.
#   sim replay scenarios/percolator/flaws/commits_without_lock.yaml --seed 0
about: >-
  Reproduces a known bug: a late commit request is reported as successful, although the transaction
  has already been aborted. This violates the `atomic_commit` property.
protocol: percolator
nodes: [A, B]
config: { flaw: commits_without_lock, lock_ttl: 40ms }
network: { latency: 4ms }
script:
  - { at: 0s, through: B, do: append y locking x }
schedule:
  - message: A -> c1 reply#3
    delay: 10ms
  - message: c1 -> A request#3
    delay: 18ms
  - message: c1 -> A request#4
    delay: 8ms
run: { for: 61ms, seeds: 0..1 }
expect: { violated: [atomic_commit] }
