# no_lost_updates does not hold under the flaw last_arrival_wins: B discarded write 1/B to x,
# although no client had read and then overwritten it.
# Shrunk (stopped early) from seed 0 of scenarios/causal_memory/conflicting_writes.yaml with
# config.flaw=last_arrival_wins:
#   from 1 fault, 2 requests, 2 nodes, 2.02s, 37 events
#   to   0 faults, 2 requests, 2 nodes, 10.0ms, 11 events
# Some choices are random: it fails on 40 of the first 40 seeds.
#   sim replay scenarios/causal_memory/flaws/last_arrival_wins.yaml --seed 0
about: >-
  Reproduces a known bug: each node keeps whichever of two concurrent writes arrived last, so
  replicas diverge. This violates the `no_lost_updates` property.
protocol: causal_memory
nodes: [A, B]
config: { flaw: last_arrival_wins }
network: { latency: 10ms }
script:
  - { at: 0s, through: A, do: put x 1 }
  - { at: 0s, through: B, do: put x 2 }
run: { for: 12000001ns, seeds: 0..1 }
expect: { violated: [no_lost_updates] }
