# state_machine_safety does not hold under the flaw gap_skipped: A and another node have applied
# different entries up to slot 1.
# Shrunk from seed 0 of scenarios/multi_paxos/lossy.yaml with config.flaw=gap_skipped:
#   from 0 faults, 3 requests, 5 nodes, 217ms, 77 events
#   to   0 faults, 1 request, 3 nodes, 1 decision, 166ms, 40 events
# It fails on every seed.
#   sim replay scenarios/multi_paxos/flaws/gap_skipped.yaml --seed 0
about: >-
  Reproduces a known bug: a node skips a slot whose entry it is missing, and applies the later
  entries. This violates the `state_machine_safety` property.
protocol: multi_paxos
nodes: [A, B, C]
config: { flaw: gap_skipped, election_timeout: 100ms }
network: { latency: 4ms }
disk: { fsync: 2ms }
script:
  - { at: 100ms, through: A, do: get k3 }
schedule:
  - message: C -> A Accept#2
    delay: 50ms
run: { for: 170ms, seeds: 0..1 }
expect: { violated: [state_machine_safety] }
