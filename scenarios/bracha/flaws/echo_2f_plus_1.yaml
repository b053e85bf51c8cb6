# one_ready_value does not hold under the flaw echo_2f_plus_1: for broadcast E/1, D was ready to
# deliver 1, but B was ready to deliver 0.
# Shrunk from seed 0 of scenarios/bracha/six_nodes.yaml with config.flaw=echo_2f_plus_1 and
# faults.0.towards=[A, B]:
#   from 1 fault, 3 requests, 6 nodes, 331ms, 118 events
#   to   1 fault, 1 request, 5 nodes, 2.00ms, 25 events
# It fails on every seed.
#   sim replay scenarios/bracha/flaws/echo_2f_plus_1.yaml --seed 0
about: >-
  Reproduces a known bug: the echo quorum is always 2f + 1, which lets two values reach a quorum in
  a six-node cluster. This violates the `one_ready_value` property.
protocol: bracha
nodes: [A, B, C, D, E]
config: { flaw: echo_2f_plus_1 }
network: { latency: 1ms }
script:
  - { at: 0s, through: E, do: broadcast 1 }
faults:
  - towards: [A, B]
    byzantine: E
    how: equivocate
    at: 0s
run: { for: 2100us, seeds: 0..1 }
expect: { violated: [one_ready_value] }
