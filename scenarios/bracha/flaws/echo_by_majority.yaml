# one_ready_value does not hold under the flaw echo_by_majority: for broadcast D/1, A was ready to
# deliver 1, but C was ready to deliver 0.
# Shrunk from seed 0 of scenarios/bracha/equivocation.yaml with config.flaw=echo_by_majority and
# faults.0.towards=C:
#   from 1 fault, 1 request, 4 nodes, 141ms, 18 events
#   to   1 fault, 1 request, 4 nodes, 1.00ms, 13 events
# It fails on every seed.
#   sim replay scenarios/bracha/flaws/echo_by_majority.yaml --seed 0
about: >-
  Reproduces a known bug: echoes from half of the nodes count as a quorum, so two quorums may have
  only Byzantine nodes in common. This violates the `one_ready_value` property.
protocol: bracha
nodes: [A, B, C, D]
config: { flaw: echo_by_majority }
network: { latency: 1ms }
script:
  - { at: 0s, through: D, do: broadcast 1 }
faults:
  - towards: C
    byzantine: D
    how: equivocate
    at: 0s
run: { for: 1ms, seeds: 0..1 }
expect: { violated: [one_ready_value] }
