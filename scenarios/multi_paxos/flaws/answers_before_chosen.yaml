# acknowledged_is_chosen does not hold under the flaw answers_before_chosen: B replied to c1#1,
# whose command had not been chosen.
# Shrunk from seed 0 of scenarios/multi_paxos/partition.yaml with config.flaw=answers_before_chosen:
#   from 2 faults, 3 requests, 3 nodes, 179ms, 61 events
#   to   0 faults, 1 request, 2 nodes, 106ms, 14 events
# It fails on every seed.
#   sim replay scenarios/multi_paxos/flaws/answers_before_chosen.yaml --seed 0
about: >-
  Reproduces a known bug: a leader replies to the client as soon as it proposes, before a majority
  has accepted. This violates the `acknowledged_is_chosen` property.
protocol: multi_paxos
nodes: [A, B]
config: { flaw: answers_before_chosen, election_timeout: 100ms }
network: { latency: 1ms }
script:
  - { at: 85ms, through: A, do: cas y 1 2 }
run: { for: 110ms, seeds: 0..1 }
expect: { violated: [acknowledged_is_chosen] }
