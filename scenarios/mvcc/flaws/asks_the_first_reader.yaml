# open_snapshots_are_kept does not hold under the flaw asks_the_first_reader: c4 is reading as of
# @0, but the versions before @1 have been garbage collected.
# Shrunk from seed 0 of scenarios/mvcc/busy.yaml with config.flaw=asks_the_first_reader:
#   from 0 faults, 75 requests, 3 nodes, 350ms, 279 events
#   to   0 faults, 5 requests, 1 node, 16.0ms, 15 events
# It fails on every seed.
#   sim replay scenarios/mvcc/flaws/asks_the_first_reader.yaml --seed 0
about: >-
  Violates open_snapshots_are_kept: the first client's snapshot is assumed to be the oldest in use,
  so versions that older snapshots need are collected.
protocol: mvcc
nodes: [A]
config: { flaw: asks_the_first_reader }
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
