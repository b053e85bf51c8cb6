# one_ready_value does not hold under the flaw echo_by_majority: for broadcast D/1, C was ready to
# deliver 3000010, but A was ready to deliver 3000030.
# Shrunk (stopped early) from seed 239 of twins.json:
#   from 1 fault, 10 requests, 4 nodes, 89.7ms, 217 events
#   to   1 fault, 3 requests, 4 nodes, 43.7ms, 49 events
# Some choices are random: it fails on 5 of the first 40 seeds.
#   sim replay shrunk_twins.yaml --seed 2
about: >-
  Reproduces a known bug: echoes from half of the nodes count as a quorum, so two quorums may have
  only Byzantine nodes in common. This violates the `one_ready_value` property.
protocol: bracha
nodes: [A, B, C, D]
config: { flaw: echo_by_majority }
network: { latency: 1ms..20ms }
clients: { count: 4 }
script:
  - { at: 20ms, through: A, do: broadcast 20 }
  - { at: 30ms, by: c4, do: broadcast 3000010 }
  - { at: 30ms, through: D, do: broadcast 3000030 }
faults:
  - byzantine: D
    how: twins
    at: 0s
run: { for: 2100ms, seeds: 2..3 }
expect: { always: [one_ready_value] }
regression: { variations: 470, vary: [schedule, longer_gaps, shorter_gaps], stopped_early: true }
