# no_stale_versions_returned does not hold under the flaw late_answers_counted: c1#2 returned
# version 0/A of x after a client had already seen the newer version 1/B.
# Shrunk from seed 19 of scenarios/quorum_store/partial_write.yaml with
# config.flaw=late_answers_counted:
#   from 2 faults, 46 requests, 3 nodes, 481ms, 369 events
#   to   0 faults, 3 requests, 3 nodes, 2 decisions, 71.0ms, 21 events
# It fails on every seed.
#   sim replay scenarios/quorum_store/flaws/late_answers_counted.yaml --seed 0
about: >-
  Reproduces a known bug: a delayed reply to an earlier request counts towards the current one. This
  violates the `no_stale_versions_returned` property.
protocol: quorum_store
nodes: [A, B, C]
config: { flaw: late_answers_counted }
network: { latency: 5ms }
script:
  - { at: 0s, through: A, do: get x }
  - { at: 40ms, through: B, do: put x 1 }
  - { at: 70ms, through: A, do: get x }
schedule:
  - message: B -> A Value#1
    delay: 66ms
  - message: B -> A Write#1
    delay: 400ms
run: { for: 72ms, seeds: 0..1 }
expect: { violated: [no_stale_versions_returned] }
