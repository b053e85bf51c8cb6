# reply_matches_state does not hold under the flaw read_offset_off_by_one: B replied `1 at 1` to
# request c1#3 (`consume`), but its log contained `c1#2 = 2 at 1 (epoch 1)` at that offset.
# Shrunk from seed 0 of scenarios/replicated_log/lossy.yaml with config.flaw=read_offset_off_by_one:
#   from 0 faults, 10 requests, 4 nodes, 290ms, 142 events
#   to   0 faults, 3 requests, 2 nodes, 24.0ms, 23 events
# It fails on every seed.
#   sim replay scenarios/replicated_log/flaws/read_offset_off_by_one.yaml --seed 0
about: >-
  Reproduces a known bug: offsets are counted from 1 instead of 0, so a consumer receives the record
  before the one that it requested. This violates the `reply_matches_state` property.
protocol: replicated_log
nodes: [A, B]
config: { flaw: read_offset_off_by_one }
network: { latency: 4ms }
disk: { fsync: 1ms }
script:
  - { at: 0s, through: A, do: produce 1 }
  - { at: 5ms, through: A, do: produce 2 }
  - { at: 10ms, through: A, do: consume }
run: { for: 25ms, seeds: 0..1 }
expect: { violated: [reply_matches_state] }
