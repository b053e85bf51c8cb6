# no_obsolete_siblings does not hold under the flaw keeps_overwritten_remote_values: B kept write
# 1/A to x, although a client had read and then overwritten it.
# Shrunk (stopped early) from seed 0 of scenarios/causal_memory/conflicting_writes.yaml with
# config.flaw=keeps_overwritten_remote_values:
#   from 1 fault, 5 requests, 2 nodes, 4.00s, 87 events
#   to   0 faults, 3 requests, 2 nodes, 3.00s, 72 events
# Some choices are random: it fails on 40 of the first 40 seeds.
#   sim replay scenarios/causal_memory/flaws/keeps_overwritten_remote_values.yaml --seed 0
about: >-
  Reproduces a known bug: an overwritten value is not removed if it was originally written at
  another node. This violates the `no_obsolete_siblings` property.
protocol: causal_memory
nodes: [A, B]
config: { flaw: keeps_overwritten_remote_values }
network: { latency: 10ms }
script:
  - { at: 0s, through: A, do: put x 1 }
  - { at: 2s, through: B, do: get x }
  - { at: 3s, through: B, do: put x 1 }
run: { for: 3001000001ns, seeds: 0..1 }
expect: { violated: [no_obsolete_siblings] }
