# agreement does not hold under the flaw underestimates_traitors: B decided to retreat, but C
# decided to attack.
# Shrunk from seed 0 of scenarios/byzantine_generals/three_generals_signed.yaml with
# config.flaw=underestimates_traitors and faults.0.towards=C:
#   from 1 fault, 1 request, 3 nodes, 100ms, 14 events
#   to   1 fault, 0 requests, 3 nodes, 100ms, 12 events
# It fails on every seed.
#   sim replay scenarios/byzantine_generals/flaws/underestimates_traitors.yaml --seed 0
about: >-
  Reproduces a known bug: the number of traitors to tolerate is computed from the number of
  generals, which yields zero for three generals. This violates the `agreement` property.
protocol: byzantine_generals
nodes: [A, B, C]
config: { flaw: underestimates_traitors, messages: signed }
network: { latency: 1ms }
faults:
  - towards: C
    byzantine: A
    how: equivocate
    at: 0ms
run: { for: 110ms, seeds: 0..1 }
expect: { violated: [agreement] }
