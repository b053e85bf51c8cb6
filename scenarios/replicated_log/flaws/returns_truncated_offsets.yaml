# reply_matches_state does not hold under the flaw returns_truncated_offsets: D replied `offset 0`
# to request c2#1 (`produce 1`), but its log contained `c1#1 = 1 at 0 (epoch 3)` at that offset.
# Shrunk from seed 6 of scenarios/replicated_log/new_leaders_crash.yaml with
# config.flaw=returns_truncated_offsets:
#   from 2 faults, 18 requests, 4 nodes, 1.13s, 643 events
#   to   2 faults, 2 requests, 4 nodes, 1 decision, 550ms, 113 events
# It fails on every seed.
#   sim replay scenarios/replicated_log/flaws/returns_truncated_offsets.yaml --seed 0
about: >-
  Reproduces a known bug: a leader remembers the offsets of truncated records, and returns them to
  producers that retry. This violates the `reply_matches_state` property.
protocol: replicated_log
nodes: [A, B, C, D]
config: { flaw: returns_truncated_offsets }
network: { latency: 10ms }
disk: { fsync: 2ms }
script:
  - { at: 0s, through: C, do: produce 1 }
  - { at: 280ms, through: A, do: produce 1 }
faults:
  - partition: B | A,C,D
    at: 100ms
  - crash: C
    at: 300ms
schedule:
  - message: C -> B Fetch#1
    delay: 100ms
run: { for: 560ms, seeds: 0..1 }
expect: { violated: [reply_matches_state] }
