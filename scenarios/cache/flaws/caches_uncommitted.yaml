# no_dirty_reads does not hold under the flaw caches_uncommitted: A served k4 = 1 (version 1),
# which was never written to the database.
# Shrunk from seed 0 of scenarios/cache/short_ttl.yaml with config.flaw=caches_uncommitted:
#   from 0 faults, 102 requests, 6 nodes, 1.97s, 1,928 events
#   to   0 faults, 3 requests, 2 nodes, 38.0ms, 14 events
# It fails on every seed.
#   sim replay scenarios/cache/flaws/caches_uncommitted.yaml --seed 0
about: >-
  Reproduces a known bug: the coordinator updates its own copy before the write reaches the
  database. This violates the `no_dirty_reads` property.
protocol: cache
nodes: [database, A]
config: { flaw: caches_uncommitted }
network: { latency: 4ms }
disk: { fsync: 1ms }
clients: { count: 6 }
script:
  - { at: 0s, through: database, do: get k4 }
  - { at: 34ms, through: A, do: put k4 1 }
  - { at: 34ms, by: c6, do: get k4 }
run: { for: 39ms, seeds: 0..1 }
expect: { violated: [no_dirty_reads] }
