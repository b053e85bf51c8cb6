# totality does not hold under the flaw no_amplification: not satisfied within 5s of the last fault:
# C has not delivered broadcast D/1.
# Shrunk from seed 0 of scenarios/bracha/selectively_silent_node.yaml with
# config.flaw=no_amplification:
#   from 1 fault, 29 requests, 4 nodes, 6.00s, 840 events
#   to   1 fault, 1 request, 4 nodes, 5.30s, 26 events
# It fails on every seed.
#   sim replay scenarios/bracha/flaws/no_amplification.yaml --seed 0
about: >-
  Reproduces a known bug: receiving `Ready` from f + 1 nodes does not make a node send its own, so
  some honest nodes may never deliver. This violates the `totality` property.
protocol: bracha
nodes: [A, B, C, D]
config: { flaw: no_amplification }
network: { latency: 1ms }
script:
  - { at: 4s, through: D, do: broadcast 1 }
faults:
  - byzantine: D
    how: mute
    towards: C
    at: 0s
run: { for: 5300ms, seeds: 0..1 }
expect: { eventually: { totality: 5s }, violated: [totality] }
