# no_gaps does not hold under the flaw follower_appends_duplicates: the offsets in C's log were not
# consecutive: the log had length 2, but ended at offset 0.
# Shrunk from seed 0 of scenarios/replicated_log/lossy.yaml with
# config.flaw=follower_appends_duplicates:
#   from 0 faults, 13 requests, 4 nodes, 368ms, 188 events
#   to   0 faults, 1 request, 3 nodes, 1 decision, 16.0ms, 22 events
# It fails on every seed.
#   sim replay scenarios/replicated_log/flaws/follower_appends_duplicates.yaml --seed 0
about: >-
  Reproduces a known bug: a follower appends duplicated records a second time, so its offsets no
  longer match the leader's. This violates the `no_gaps` property.
protocol: replicated_log
nodes: [A, B, C]
config: { flaw: follower_appends_duplicates }
network: { latency: 4ms }
disk: { fsync: 1ms }
script:
  - { at: 0s, through: A, do: produce 1 }
schedule:
  - message: B -> C Fetched#1
    delay: 4ms
    copy: 4ms
run: { for: 17ms, seeds: 0..1 }
expect: { violated: [no_gaps] }
