# one_log does not hold under the flaw learns_what_it_accepted: C and another node have applied
# different entries up to slot 1.
# Shrunk from seed 0 of scenarios/multi_paxos/hunted_leaders.yaml with
# config.flaw=learns_what_it_accepted:
#   from 3 faults, 25 requests, 5 nodes, 1.17s, 624 events
#   to   1 fault, 2 requests, 3 nodes, 306ms, 56 events
# It fails on every seed.
#   sim replay scenarios/multi_paxos/flaws/learns_what_it_accepted.yaml --seed 0
about: >-
  Reproduces a known bug: when a slot is chosen, a node applies the entry that it accepted in an
  earlier ballot, which may not be the chosen one. This violates the `one_log` property.
protocol: multi_paxos
nodes: [A, B, C]
config: { flaw: learns_what_it_accepted, election_timeout: 100ms }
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
expect: { violated: [one_log] }
