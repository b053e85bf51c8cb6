# returned_value_is_chosen does not hold under the flaw reply_senders_not_checked: A returned value
# 2 for c2#1, although that value had not been chosen.
# Shrunk from seed 0 of scenarios/paxos/two_proposers.yaml with
# config.flaw=reply_senders_not_checked:
#   from 0 faults, 3 requests, 5 nodes, 519ms, 54 events
#   to   0 faults, 2 requests, 2 nodes, 256ms, 18 events
# It fails on every seed.
#   sim replay scenarios/paxos/flaws/reply_senders_not_checked.yaml --seed 0
about: >-
  Reproduces a known bug: replies are counted without checking their senders. This violates the
  `returned_value_is_chosen` property.
protocol: paxos
nodes: [A, B]
config: { flaw: reply_senders_not_checked }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: propose 1 }
  - { at: 1ms, through: B, do: propose 2 }
run: { for: 260ms, seeds: 0..1 }
expect: { violated: [returned_value_is_chosen] }
