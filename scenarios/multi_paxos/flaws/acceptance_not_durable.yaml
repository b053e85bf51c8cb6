# agreement does not hold under the flaw acceptance_not_durable: two entries were chosen in slot 1:
# c1#1 put k4 1 in ballot 1/A and c1#2 put k4 1 in ballot 2/A.
# Shrunk from seed 34 of scenarios/multi_paxos/new_leaders_crash.yaml with
# config.flaw=acceptance_not_durable:
#   from 3 faults, 56 requests, 5 nodes, 3.25s, 1,259 events
#   to   1 fault, 2 requests, 1 node, 351ms, 13 events
# It fails on every seed.
#   sim replay scenarios/multi_paxos/flaws/acceptance_not_durable.yaml --seed 0
about: >-
  Reproduces a known bug: a node reports an acceptance before it is durable, so a crash can lose it.
  This violates the `agreement` property.
protocol: multi_paxos
nodes: [A]
config: { flaw: acceptance_not_durable, election_timeout: 100ms }
network: { latency: 10ms }
script:
  - { at: 100ms, through: A, do: put k4 1 }
  - { at: 101ms, through: A, do: put k4 1 }
faults:
  - crash: A
    at: 101ms
    until: 200ms
run: { for: 360ms, seeds: 0..1 }
expect: { violated: [agreement] }
