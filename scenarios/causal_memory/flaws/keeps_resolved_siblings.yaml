# no_obsolete_siblings does not hold under the flaw keeps_resolved_siblings: B kept write 1/B to x,
# although a client had read and then overwritten it.
# Shrunk (stopped early) from seed 0 of scenarios/causal_memory/conflicting_writes.yaml with
# config.flaw=keeps_resolved_siblings:
#   from 1 fault, 5 requests, 2 nodes, 4.00s, 87 events
#   to   0 faults, 2 requests, 1 node, 0ns, 6 events
# Some choices are random: it fails on 40 of the first 40 seeds.
#   sim replay scenarios/causal_memory/flaws/keeps_resolved_siblings.yaml --seed 0
about: >-
  Reproduces a known bug: a write does not replace the concurrent values that its client has read,
  so conflicts accumulate. This violates the `no_obsolete_siblings` property.
protocol: causal_memory
nodes: [B]
config: { flaw: keeps_resolved_siblings }
network: { latency: 10ms }
script:
  - { at: 0s, through: B, do: put x 2 }
  - { at: 0s, through: B, do: put x 1 }
run: { for: 1000001ns, seeds: 0..1 }
expect: { violated: [no_obsolete_siblings] }
