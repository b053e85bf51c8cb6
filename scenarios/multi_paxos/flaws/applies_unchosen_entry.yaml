# state_machine_safety does not hold under the flaw applies_unchosen_entry: C and another node have
# applied different entries up to slot 1.
# Shrunk from seed 0 of scenarios/multi_paxos/new_leaders_crash.yaml with
# config.flaw=applies_unchosen_entry:
#   from 3 faults, 25 requests, 5 nodes, 1.17s, 624 events
#   to   1 fault, 2 requests, 3 nodes, 306ms, 56 events
# It fails on every seed.
#   sim replay scenarios/multi_paxos/flaws/applies_unchosen_entry.yaml --seed 0
about: >-
  Reproduces a known bug: when a slot is chosen, a node applies the entry that it accepted in an
  earlier ballot, which may not be the chosen one. This violates the `state_machine_safety`
  property.
protocol: multi_paxos
nodes: [A, B, C]
config: { flaw: applies_unchosen_entry, election_timeout: 100ms }
network: { latency: 1ms }
clients: { count: 1, retry: 100ms }
script:
  - { at: 150ms, through: C, do: put k4 1 }
  - { at: 150ms, by: c1, do: put k4 1 }
faults:
  - partition: C | A,B
    at: 150ms
    until: 300ms
run: { for: 310ms, seeds: 0..1 }
expect: { violated: [state_machine_safety] }
