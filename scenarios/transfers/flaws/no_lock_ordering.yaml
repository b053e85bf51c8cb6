# money_conserved does not hold under the flaw no_lock_ordering: not satisfied within 8s of the last
# fault: c1#1 still holds the lock on k3, c1#2 still holds the lock on y.
# Shrunk from seed 6 of scenarios/transfers/contended.yaml with config.flaw=no_lock_ordering:
#   from 0 faults, 11 requests, 3 nodes, 9.00s, 1,668 events
#   to   0 faults, 2 requests, 1 node, 1 decision, 8.10s, 397 events
# It fails on every seed.
#   sim replay scenarios/transfers/flaws/no_lock_ordering.yaml --seed 0
about: >-
  Reproduces a known bug: a transfer locks the payer's account first, so transfers in opposite
  directions can deadlock. This violates the `money_conserved` property.
protocol: transfers
nodes: [A]
config: { flaw: no_lock_ordering }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: transfer 1 from k3 to y }
  - { at: 200ms, through: A, do: audit y and k3 }
schedule:
  - choice: A Raft(shard0, Election)#1
    is: 500ms
run: { for: 8100ms, seeds: 0..1 }
expect: { eventually: { money_conserved: 8s }, violated: [money_conserved] }
