# one_version_per_write does not hold under the flaw version_counter_resets: c1#2 wrote x with
# version 1/A, which was already used by c1#1.
# Shrunk (stopped early) from seed 0 of scenarios/dynamo/node_joins.yaml with nodes=[A, B] and
# config={places: 1, replicas: 1} and clients=~ and script=[{at: 0s, through: A, do: put x 1}, {at:
# 1s, through: A, do: put x 2}] and run.for=2s and measure=~ and expect={always:
# [one_version_per_write]} and config.flaw=version_counter_resets:
#   from 0 faults, 2 requests, 2 nodes, 1.00s, 72 events
#   to   0 faults, 2 requests, 2 nodes, 2.00ms, 11 events
# Some choices are random: it fails on 40 of the first 40 seeds.
#   sim replay scenarios/dynamo/flaws/version_counter_resets.yaml --seed 0
about: >-
  Reproduces a known bug: after handing over a key, a node restarts its version counter for that key
  and reuses versions. This violates the `one_version_per_write` property.
protocol: dynamo
nodes: [A, B]
config: { flaw: version_counter_resets, replicas: 1 }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: put x 1 }
  - { at: 1ms, through: A, do: put x 2 }
run: { for: 2000001ns, seeds: 0..1 }
expect: { violated: [one_version_per_write] }
