# never_overdrawn does not hold under the flaw checks_balance_before_locking: account y was
# overdrawn: its balance was -32 on node A.
# Shrunk from seed 4 of scenarios/transfers/contended.yaml with
# config.flaw=checks_balance_before_locking:
#   from 0 faults, 11 requests, 3 nodes, 1.46s, 394 events
#   to   0 faults, 3 requests, 1 node, 1 decision, 506ms, 93 events
# It fails on every seed.
#   sim replay scenarios/transfers/flaws/checks_balance_before_locking.yaml --seed 0
about: >-
  Reproduces a known bug: a transfer checks the balance before it holds the lock, so two transfers
  spend the same money. This violates the `never_overdrawn` property.
protocol: transfers
nodes: [A]
config: { flaw: checks_balance_before_locking }
network: { latency: 1ms }
clients: { count: 1 }
script:
  - { at: 0s, through: A, do: transfer 44 from y to k4 }
  - { at: 400ms, through: A, do: transfer 44 from y to k4 }
  - { at: 500ms, by: c1, do: transfer 44 from y to k4 }
schedule:
  - choice: A Raft(shard1, Election)#1
    is: 500ms
run: { for: 1100ms, seeds: 0..1 }
expect: { violated: [never_overdrawn] }
