# linearizable does not hold under the flaw non_replica_serves_reads: key y is not linearizable: 2
# operations conflict (times in ms):
#   c1#1  0.000..17.000   put y 3000001  returned done
#   c1#2  17.000..17.000  get y          returned absent
# Shrunk (stopped early) from seed 0 of scenarios/cache/lossy.yaml with
# config.flaw=non_replica_serves_reads:
#   from 0 faults, 444 requests, 6 nodes, 10.0s, 3,804 events
#   to   0 faults, 2 requests, 6 nodes, 19.6ms, 21 events
# Some choices are random: it fails on 40 of the first 40 seeds.
#   sim replay scenarios/cache/flaws/non_replica_serves_reads.yaml --seed 6
about: >-
  Reproduces a known bug: a node that is not a replica of a key replies that the key does not exist.
  This violates the `linearizable` property.
protocol: cache
nodes: [database, A, B, C, D, E]
config: { flaw: non_replica_serves_reads }
network: { latency: 4ms }
disk: { fsync: 1ms }
script:
  - { at: 0s, through: A, do: put y 3000001 }
  - { at: 10ms, through: A, do: get y }
run: { for: 19607769ns, seeds: 6..7 }
expect: { violated: [linearizable] }
