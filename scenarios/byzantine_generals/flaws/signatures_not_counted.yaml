# agreement does not hold under the flaw signatures_not_counted: B decided to retreat, but C
# decided to attack.
# Shrunk from seed 0 of scenarios/byzantine_generals/late_signed_order.yaml with
# config.flaw=signatures_not_counted:
#   from 1 fault, 1 request, 3 nodes, 150ms, 16 events
#   to   1 fault, 1 request, 3 nodes, 1 decision, 150ms, 16 events
# It fails on every seed.
#   sim replay scenarios/byzantine_generals/flaws/signatures_not_counted.yaml --seed 0
about: >-
  Reproduces a known bug: an order that carries only the commander's signature is still accepted in
  the last round. This violates the `agreement` property.
protocol: byzantine_generals
nodes: [A, B, C]
config: { flaw: signatures_not_counted, messages: signed }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: order attack }
faults:
  - byzantine: A
    how: late
    late: 50ms
    at: 0ms
schedule:
  - message: A -> B Written#1
    delay: 200ms
run: { for: 150ms, seeds: 0..1 }
expect: { violated: [agreement] }
