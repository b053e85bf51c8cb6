# echoes does not hold under the flaw echoes_previous_request: wrong echo: c1#1 returned nil in
# reply to "Please echo 1000001":
#   c1#1 echo "Please echo 1000001": ok
# Shrunk from seed 0 of scenarios/maelstrom/echo.yaml with config.flaw=echoes_previous_request:
#   from 1 fault, 26 requests, 5 nodes, 10.0s, 85 events
#   to   0 faults, 1 request, 1 node, 6ns, 4 events
# It fails on every seed.
#   sim replay scenarios/maelstrom/flaws/echoes_previous_request.yaml --seed 0
about: >-
  Reproduces a known bug: a node echoes the previous request instead of the current one. This
  violates the `echoes` property.
protocol: maelstrom
nodes: [n0]
config: { flaw: echoes_previous_request }
network: { latency: 1ms }
script:
  - { at: 0s, through: n0, do: echo "Please echo 1000001" }
run: { for: 6ns, seeds: 0..1 }
expect: { violated: [echoes] }
