# reply does not hold under the flaw primary_never_rotates: c1#1 was not answered: it had been
# waiting for 2100ms when the run ended.
# Shrunk from seed 41 of scenarios/pbft/dead_primary.yaml with config.flaw=primary_never_rotates:
#   from 1 fault, 24 requests, 4 nodes, 8.00s, 2,679 events
#   to   1 fault, 1 request, 3 nodes, 2.10s, 192 events
# It fails on every seed.
#   sim replay scenarios/pbft/flaws/primary_never_rotates.yaml --seed 0
about: >-
  Reproduces a known bug: the primary is fixed at startup, so no other node ever takes over. This
  violates the `reply` property.
protocol: pbft
nodes: [A, B, C]
config: { flaw: primary_never_rotates }
network: { latency: 1ms }
clients: { count: 1, timeout: 4s }
script:
  - { at: 0s, by: c1, do: put x 1 }
faults:
  - crash: A
    at: 0s
run: { for: 2100ms, seeds: 0..1 }
expect: { eventually: { reply: 2s }, violated: [reply] }
