# log_matching does not hold under the flaw never_truncate: C's log and another log both end at
# term/index 2/3, but their entries differ.
# Shrunk from seed 6 of scenarios/partition.yaml with config.flaw=never_truncate:
#   from 2 faults, 291 requests, 3 nodes, 8.00s, 3,931 events
#   to   1 fault, 2 requests, 3 nodes, 3 decisions, 311ms, 30 events
# It fails on every seed.
#   sim replay scenarios/raft/flaws/never_truncate.yaml --seed 0
about: >-
  Reproduces a known bug: a follower keeps entries that conflict with its leader's, and appends
  after them. This violates the `log_matching` property.
protocol: raft
nodes: [A, B, C]
config: { flaw: never_truncate, election_timeout: 150ms }
network: { latency: 1ms }
script:
  - { at: 310ms, through: C, do: get x }
  - { at: 310ms, through: A, do: get x }
faults:
  - partition: A,B | C
    at: 200ms
    until: 310ms
schedule:
  - choice: A Election#1
    is: 200ms
  - choice: B Election#1
    is: 200ms
  - choice: B Election#3
    is: 200ms
run: { for: 320ms, seeds: 0..1 }
expect: { violated: [log_matching] }
