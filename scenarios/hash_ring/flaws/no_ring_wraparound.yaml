# reply does not hold under the flaw no_ring_wraparound: c1#1 was not answered: it had been waiting
# for 510ms when the run ended.
# Shrunk from seed 0 of scenarios/hash_ring/grows_and_shrinks.yaml with
# config.flaw=no_ring_wraparound:
#   from 0 faults, 80 requests, 5 nodes, 2.04s, 845 events
#   to   0 faults, 1 request, 2 nodes, 510ms, 122 events
# It fails on every seed.
#   sim replay scenarios/hash_ring/flaws/no_ring_wraparound.yaml --seed 0
about: >-
  Reproduces a known bug: the ring does not wrap around, so a key after the last position has no
  owner. This violates the `reply` property.
protocol: hash_ring
nodes: [Keeper, A]
config: { flaw: no_ring_wraparound }
network: { latency: 1ms }
script:
  - { at: 0s, through: Keeper, do: put k44 1 }
run: { for: 510ms, seeds: 0..1 }
expect: { eventually: { reply: 500ms }, violated: [reply] }
