# loyal_commander_obeyed does not hold under the flaw sender_not_checked: the loyal commander gave
# the order to attack, but C decided to retreat.
# Shrunk from seed 1 of scenarios/byzantine_generals/impersonation.yaml with
# config.flaw=sender_not_checked:
#   from 1 fault, 1 request, 4 nodes, 150ms, 26 events
#   to   1 fault, 1 request, 4 nodes, 2 decisions, 150ms, 27 events
# It fails on every seed.
#   sim replay scenarios/byzantine_generals/flaws/sender_not_checked.yaml --seed 0
about: >-
  Reproduces a known bug: a general accepts a relayed order without verifying who sent it. This
  violates the `loyal_commander_obeyed` property.
protocol: byzantine_generals
nodes: [A, B, C, D]
config: { flaw: sender_not_checked }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: order attack }
faults:
  - byzantine: D
    how: in_anothers_name
    at: 0ms
schedule:
  - message: B -> C Oral#1
    delay: 2ms
  - message: C -> B Oral#1
    delay: 2ms
run: { for: 150ms, seeds: 0..1 }
expect: { violated: [loyal_commander_obeyed] }
