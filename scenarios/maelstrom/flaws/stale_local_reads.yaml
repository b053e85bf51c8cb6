# linearizable does not hold under the flaw stale_local_reads: these operations fit in no order:
# `read [1 1]` (c2#2) is impossible: register 1 must have held 2 at that point:
#   c1#1 write 1 2: ok
#   c2#2 read 1: 1
# Shrunk from seed 0 of scenarios/maelstrom/lin-kv.yaml with config.flaw=stale_local_reads:
#   from 1 fault, 71 requests, 7 nodes, 10.0s, 274 events
#   to   0 faults, 3 requests, 2 nodes, 7.00ms, 13 events
# It fails on every seed.
#   sim replay scenarios/maelstrom/flaws/stale_local_reads.yaml --seed 0
about: >-
  Reproduces a known bug: a node serves reads from its own copy of the last value that it forwarded,
  which may be stale. This violates the `linearizable` property.
protocol: maelstrom
nodes: [n0, n1]
config: { flaw: stale_local_reads }
network: { latency: 1ms }
script:
  - { at: 0s, through: n1, do: write 1 1 }
  - { at: 3ms, through: n0, do: write 1 2 }
  - { at: 4ms, through: n1, do: read 1 }
run: { for: 7ms, seeds: 0..1 }
expect: { violated: [linearizable] }
