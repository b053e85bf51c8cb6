# strict_serializable does not hold under the flaw reads_an_old_state: own write missed: c1#1 read 4
# but did not see its own write:
#   c1#1 txn [["r",0,null],["append",2,30000011],["append",4,30000012],["r",4,null]]: [["r",0,null],["append",2,30000011],["append",4,30000012],["r",4,null]]
# Shrunk from seed 0 of scenarios/maelstrom/txn-list-append.yaml with
# config.flaw=reads_an_old_state:
#   from 1 fault, 66 requests, 7 nodes, 10.0s, 285 events
#   to   0 faults, 1 request, 1 node, 4ns, 4 events
# It fails on every seed.
#   sim replay scenarios/maelstrom/flaws/reads_an_old_state.yaml --seed 0
about: >-
  Reproduces a known bug: a transaction reads a stale state that omits the most recent transaction.
  This violates the `strict_serializable` property.
protocol: maelstrom
nodes: [n0]
config: { flaw: reads_an_old_state }
network: { latency: 1ms }
script:
  - { at: 0s, through: n0, do: 'txn [["r",0,null],["append",2,30000011],["append",4,30000012],["r",4,null]]' }
run: { for: 4ns, seeds: 0..1 }
expect: { violated: [strict_serializable] }
