# well_formed does not hold under the flaw reply_omits_field: c1#1 echo 1: the reply lacks `echo`:
# {"type":"echo_ok"}.
# Shrunk from seed 0 of scenarios/maelstrom/echo.yaml with config.flaw=reply_omits_field:
#   from 1 fault, 27 requests, 1 node, 10.0s, 84 events
#   to   0 faults, 1 request, 1 node, 1ns, 4 events
# It fails on every seed.
#   sim replay scenarios/maelstrom/flaws/reply_omits_field.yaml --seed 0
about: >-
  Reproduces a known bug: a reply omits a field that the workload requires. This violates the
  `well_formed` property.
protocol: maelstrom
nodes: [n0]
config: { flaw: reply_omits_field }
network: { latency: 1ms }
script:
  - { at: 0s, through: n0, do: echo 1 }
run: { for: 1ns, seeds: 0..1 }
expect: { violated: [well_formed] }
