# all_agree does not hold: not satisfied within 11s of the last fault: the nodes have {1, 2}.
# Shrunk from seed 0 of the test's scenario:
#   from 71 faults, 0 requests, 3 nodes, 30.0s, 222 events
#   to   1 fault, 0 requests, 3 nodes, 12.0s, 11 events
# Some choices are random: it fails on 40 of the first 40 seeds.
#   cargo test --test highest -- --exact nodes_agree
about: >-
  Reproduces a violation of the `all_agree` property: not satisfied within 11s of the last fault:
  the nodes have {1, 2}.
protocol: highest
nodes: [A, B, C]
network: { latency: 1ms..10ms }
faults:
  - partition: A,B | C
    at: 1ns
    until: 400ms
run: { for: 12s, seeds: 0..1 }
expect: { eventually: { all_agree: 11s } }
regression: { variations: 200, vary: [schedule, longer_gaps], longest: { partition: 470ms } }
