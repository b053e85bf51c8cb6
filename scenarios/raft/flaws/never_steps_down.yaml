# same_log does not hold under the flaw never_steps_down: not satisfied within 3s of the last fault:
# A has last log index 1 and commit index 1; B has last log index 2 and commit index 2; C has last
# log index 2 and commit index 2.
# Shrunk from seed 4 of scenarios/partition.yaml with config.flaw=never_steps_down:
#   from 2 faults, 505 requests, 3 nodes, 11.0s, 6,811 events
#   to   1 fault, 0 requests, 3 nodes, 1 decision, 3.20s, 562 events
# It fails on every seed.
#   sim replay scenarios/raft/flaws/never_steps_down.yaml --seed 0
about: >-
  Reproduces a known bug: a leader ignores higher terms, and still acts as leader after a partition
  heals. This violates the `same_log` property.
protocol: raft
nodes: [A, B, C]
config: { flaw: never_steps_down, election_timeout: 100ms }
network: { latency: 1ms }
faults:
  - partition: A,B | C
    at: 0s
    until: 200ms
schedule:
  - choice: B Election#1
    is: 200ms
run: { for: 3300ms, seeds: 0..1 }
expect: { eventually: { same_log: 3s }, violated: [same_log] }
