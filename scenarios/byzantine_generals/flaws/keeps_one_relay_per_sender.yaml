# loyal_commander_obeyed does not hold under the flaw keeps_one_relay_per_sender: the loyal
# commander gave the order to retreat, but B decided to attack.
# Shrunk from seed 0 of scenarios/byzantine_generals/seven_generals.yaml with
# config.flaw=keeps_one_relay_per_sender:
#   from 1 fault, 1 request, 7 nodes, 200ms, 199 events
#   to   1 fault, 0 requests, 5 nodes, 200ms, 63 events
# It fails on every seed.
#   sim replay scenarios/byzantine_generals/flaws/keeps_one_relay_per_sender.yaml --seed 0
about: >-
  Reproduces a known bug: a general keeps only the last message from each sender, even if earlier
  ones were relayed along different paths. This violates the `loyal_commander_obeyed` property.
protocol: byzantine_generals
nodes: [A, B, C, D, E]
config: { flaw: keeps_one_relay_per_sender, traitors: 2 }
network: { latency: 1ms }
faults:
  - byzantine: E
    how: another_order
    at: 0ms
run: { for: 200ms, seeds: 0..1 }
expect: { violated: [loyal_commander_obeyed] }
