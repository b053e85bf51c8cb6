# serializable does not hold under the flaw retry_uses_stale_reads: these 2 transactions violate the
# isolation level (times in ms):
#   c1#1  0.000..8.000   append x reading y  returned x [], y []
#   c2#1  0.000..16.000  append y reading x  returned x [], y []
# Shrunk (stopped early) from seed 0 of scenarios/table_commits/flaws/retry_uses_stale_reads.yaml:
#   from 0 faults, 2 requests, 4 nodes, 40.0ms, 37 events
#   to   0 faults, 2 requests, 4 nodes, 17.5ms, 37 events
# Some choices are random: it fails on 40 of the first 40 seeds.
#   sim replay scenarios/table_commits/flaws/retry_uses_stale_reads.yaml --seed 0
about: >-
  Reproduces a known bug: after a conflict, a writer rereads only the partitions that it changes
  (write skew). This violates the `serializable` property.
protocol: table_commits
nodes: [catalogue, store, A, B]
config: { flaw: retry_uses_stale_reads }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: append x reading y }
  - { at: 0s, through: B, do: append y reading x }
run: { for: 17500us, seeds: 0..1 }
expect: { violated: [serializable] }
