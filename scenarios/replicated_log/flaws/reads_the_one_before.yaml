# reply_fits does not hold under the flaw reads_the_one_before: B replied `1 at 1` to request c1#3
# (`consume`), but its log contained `c1#2 = 2 at 1 (epoch 1)` at that offset.
# Shrunk from seed 0 of scenarios/replicated_log/lossy.yaml with config.flaw=reads_the_one_before:
#   from 0 faults, 10 requests, 4 nodes, 290ms, 142 events
#   to   0 faults, 3 requests, 2 nodes, 24.0ms, 23 events
# It fails on every seed.
#   sim replay scenarios/replicated_log/flaws/reads_the_one_before.yaml --seed 0
about: >-
  Reproduces a known bug: offsets are counted from 1 instead of 0, so a consumer receives the record
  before the one that it requested. This violates the `reply_fits` property.
protocol: replicated_log
nodes: [A, B]
config: { flaw: reads_the_one_before }
network: { latency: 4ms }
disk: { fsync: 1ms }
script:
  - { at: 0s, through: A, do: produce 1 }
  - { at: 5ms, through: A, do: produce 2 }
  - { at: 10ms, through: A, do: consume }
run: { for: 25ms, seeds: 0..1 }
expect: { violated: [reply_fits] }
