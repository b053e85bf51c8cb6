# leader_completeness does not hold under the flaw no_up_to_date_check: C is leader of term 2, but
# its log (ending at term/index 2/1) lacks entries that A committed in term 1, up to index 1.
# Shrunk from seed 0 of scenarios/partition.yaml with config.flaw=no_up_to_date_check:
#   from 2 faults, 255 requests, 3 nodes, 8.05s, 3,479 events
#   to   1 fault, 0 requests, 3 nodes, 3 decisions, 352ms, 27 events
# It fails on every seed.
#   sim replay scenarios/raft/flaws/no_up_to_date_check.yaml --seed 0
about: >-
  Reproduces a known bug: a voter does not compare the candidate's log with its own (Raft §5.4.1).
  This violates the `leader_completeness` property.
protocol: raft
nodes: [A, B, C]
config: { flaw: no_up_to_date_check, election_timeout: 100ms }
network: { latency: 1ms }
faults:
  - partition: A,B | C
    at: 50ms
    until: 350ms
schedule:
  - choice: B Election#1
    is: 200ms
  - choice: C Election#1
    is: 180ms
  - choice: C Election#2
    is: 170ms
run: { for: 360ms, seeds: 0..1 }
expect: { violated: [leader_completeness] }
