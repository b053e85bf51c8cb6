# seen_is_replaced does not hold under the flaw keeps_the_received: B kept write 1/A to x, although
# a client had read and then overwritten it.
# Shrunk (stopped early) from seed 0 of scenarios/causal_memory/dark_or_light.yaml with
# config.flaw=keeps_the_received:
#   from 1 fault, 5 requests, 2 nodes, 4.00s, 87 events
#   to   0 faults, 3 requests, 2 nodes, 3.00s, 72 events
# Some choices are random: it fails on 40 of the first 40 seeds.
#   sim replay scenarios/causal_memory/flaws/keeps_the_received.yaml --seed 0
about: >-
  Reproduces a known bug: an overwritten value is not removed if it was originally written at
  another node. This violates the `seen_is_replaced` property.
protocol: causal_memory
nodes: [A, B]
config: { flaw: keeps_the_received }
network: { latency: 10ms }
script:
  - { at: 0s, through: A, do: put x 1 }
  - { at: 2s, through: B, do: get x }
  - { at: 3s, through: B, do: put x 1 }
run: { for: 3001000001ns, seeds: 0..1 }
expect: { violated: [seen_is_replaced] }
