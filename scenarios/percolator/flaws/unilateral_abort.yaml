# atomic_commit does not hold under the flaw unilateral_abort: the outcome of transaction @1 was
# `committed @2` on B, but `undone` on A.
# Shrunk from seed 0 of scenarios/percolator/lossy.yaml with config.flaw=unilateral_abort:
#   from 0 faults, 9 requests, 3 nodes, 829ms, 259 events
#   to   0 faults, 1 request, 2 nodes, 1 decision, 102ms, 17 events
# It fails on every seed.
#   sim replay scenarios/percolator/flaws/unilateral_abort.yaml --seed 0
about: >-
  Reproduces a known bug: a node aborts the transaction of an unresponsive client, although another
  node may have committed it. This violates the `atomic_commit` property.
protocol: percolator
nodes: [A, B]
config: { flaw: unilateral_abort, lock_ttl: 100ms }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: 'append k3,z' }
schedule:
  - message: B -> c1 reply#3
    drop: true
run: { for: 110ms, seeds: 0..1 }
expect: { violated: [atomic_commit] }
