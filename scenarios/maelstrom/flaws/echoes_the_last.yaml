# echoes does not hold under the flaw echoes_the_last: wrong echo: c1#2 returned 1 in reply to 2:
#   c1#2 echo 2: 1
# Shrunk from seed 0 of scenarios/maelstrom/echo.yaml with config.flaw=echoes_the_last:
#   from 1 fault, 27 requests, 1 node, 10.0s, 84 events
#   to   0 faults, 2 requests, 1 node, 6ns, 7 events
# It fails on every seed.
#   sim replay scenarios/maelstrom/flaws/echoes_the_last.yaml --seed 0
about: >-
  Violates echoes: a node echoes the previous request instead of the current one.
protocol: maelstrom
nodes: [n0]
config: { flaw: echoes_the_last }
network: { latency: 1ms }
script:
  - { at: 0s, through: n0, do: echo 1 }
  - { at: 0s, through: n0, do: echo 2 }
run: { for: 6ns, seeds: 0..1 }
expect: { violated: [echoes] }
