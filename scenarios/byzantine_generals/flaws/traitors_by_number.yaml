# same_order does not hold under the flaw traitors_by_number: B decided to retreat, but C decided to
# attack.
# Shrunk from seed 0 of scenarios/byzantine_generals/signed_by_three.yaml with
# config.flaw=traitors_by_number and faults.0.towards=C:
#   from 1 fault, 1 request, 3 nodes, 100ms, 14 events
#   to   1 fault, 0 requests, 3 nodes, 100ms, 12 events
# It fails on every seed.
#   sim replay scenarios/byzantine_generals/flaws/traitors_by_number.yaml --seed 0
about: >-
  Reproduces a known bug: the number of traitors to tolerate is computed from the number of
  generals, which yields zero for three generals. This violates the `same_order` property.
protocol: byzantine_generals
nodes: [A, B, C]
config: { flaw: traitors_by_number, messages: signed }
network: { latency: 1ms }
faults:
  - towards: C
    corrupt: A
    how: equivocate
    at: 0ms
run: { for: 110ms, seeds: 0..1 }
expect: { violated: [same_order] }
