# reply does not hold under the flaw needs_every_replica: c1#2 put x 3000070 was not answered
# (outcome: no reply).
# Shrunk (stopped early) from seed 0 of scenarios/cache/node_dies.yaml with
# config.flaw=needs_every_replica:
#   from 1 fault, 199 requests, 4 nodes, 5.02s, 2,492 events
#   to   1 fault, 2 requests, 4 nodes, 2.00s, 69 events
# Some choices are random: it fails on 40 of the first 40 seeds.
#   sim replay scenarios/cache/flaws/needs_every_replica.yaml --seed 0
about: >-
  Reproduces a known bug: requests wait for every replica, so one dead replica makes its keys
  unavailable. This violates the `reply` property.
protocol: cache
nodes: [database, node1, node2, node3]
config: { flaw: needs_every_replica }
network: { latency: 1ms }
script:
  - { at: 0s, through: database, do: delete x }
  - { at: 109040898ns, through: database, do: put x 3000070 }
faults:
  - crash: node2
    at: 0s
run: { for: 2000000001ns, seeds: 0..1 }
expect: { eventually: { reply: 1s }, violated: [reply] }
