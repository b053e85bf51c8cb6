# state_machine_safety does not hold under the flaw no_prev_log_check: C and another node committed
# different logs up to entry 1.
# Shrunk from seed 0 of scenarios/partition.yaml with config.flaw=no_prev_log_check:
#   from 2 faults, 257 requests, 3 nodes, 8.25s, 3,551 events
#   to   1 fault, 0 requests, 3 nodes, 1 decision, 256ms, 26 events
# It fails on every seed.
#   sim replay scenarios/raft/flaws/no_prev_log_check.yaml --seed 0
about: >-
  Reproduces a known bug: a follower does not check that it has the entry preceding the new ones
  (Raft §5.3). This violates the `state_machine_safety` property.
protocol: raft
nodes: [A, B, C]
config: { flaw: no_prev_log_check, election_timeout: 100ms }
network: { latency: 1ms }
faults:
  - partition: A,B | C
    at: 0s
    until: 200ms
schedule:
  - choice: A Election#1
    is: 200ms
run: { for: 260ms, seeds: 0..1 }
expect: { violated: [state_machine_safety] }
