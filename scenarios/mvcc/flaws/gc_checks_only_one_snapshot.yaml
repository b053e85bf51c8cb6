# open_snapshots_are_kept does not hold under the flaw gc_checks_only_one_snapshot: the versions
# before @1 were garbage collected while c4 was still reading from snapshot @0.
# Shrunk from seed 0 of scenarios/mvcc/contention_without_faults.yaml with
# config.flaw=gc_checks_only_one_snapshot:
#   from 0 faults, 75 requests, 3 nodes, 350ms, 279 events
#   to   0 faults, 5 requests, 1 node, 16.0ms, 15 events
# It fails on every seed.
#   sim replay scenarios/mvcc/flaws/gc_checks_only_one_snapshot.yaml --seed 0
about: >-
  Reproduces a known bug: garbage collection considers only the first client's snapshot, and drops
  versions that older snapshots still need. This violates the `open_snapshots_are_kept` property.
protocol: mvcc
nodes: [A]
config: { flaw: gc_checks_only_one_snapshot }
network: { latency: 5ms }
clients: { count: 3 }
script:
  - { at: 0s, by: c1, do: delete z }
  - { at: 0s, through: A, do: delete z }
  - { at: 0s, by: c1, do: commit }
  - { at: 1ms, by: c2, do: abort }
  - { at: 11ms, by: c3, do: commit }
run: { for: 17ms, seeds: 0..1 }
expect: { violated: [open_snapshots_are_kept] }
