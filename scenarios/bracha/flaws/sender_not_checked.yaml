# integrity does not hold under the flaw sender_not_checked: A delivered 1 for broadcast D/1, but D
# broadcast nothing.
# Shrunk from seed 3 of scenarios/bracha/impersonation.yaml with config.flaw=sender_not_checked:
#   from 1 fault, 2 requests, 4 nodes, 132ms, 60 events
#   to   1 fault, 1 request, 4 nodes, 3.00ms, 26 events
# It fails on every seed.
#   sim replay scenarios/bracha/flaws/sender_not_checked.yaml --seed 0
about: >-
  Reproduces a known bug: a node accepts an initial value for a broadcast without verifying who sent
  it. This violates the `integrity` property.
protocol: bracha
nodes: [A, B, C, D]
config: { flaw: sender_not_checked }
network: { latency: 1ms }
script:
  - { at: 0s, through: C, do: broadcast 1 }
faults:
  - byzantine: C
    how: in_anothers_name
    at: 0s
run: { for: 3ms, seeds: 0..1 }
expect: { violated: [integrity] }
