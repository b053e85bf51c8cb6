# strictly_serializable does not hold under the flaw reads_locked_accounts: key "accounts" is not
# linearizable: 2 operations conflict (times in ms):
#   c2#1  750.000..752.000  balance y               returned 101
#   c3#1  753.000..757.000  balance x               returned 100
# Shrunk from seed 2 of scenarios/transfers/delayed_commit_decision.yaml with
# config.flaw=reads_locked_accounts:
#   from 0 faults, 51 requests, 3 nodes, 7.00s, 2,033 events
#   to   0 faults, 3 requests, 3 nodes, 2 decisions, 1.60s, 257 events
# It fails on every seed.
#   sim replay scenarios/transfers/flaws/reads_locked_accounts.yaml --seed 0
about: >-
  Reproduces a known bug: a read ignores locks, so it may miss a transfer that is already visible in
  the other account. This violates the `strictly_serializable` property.
protocol: transfers
nodes: [A, B, C]
config: { flaw: reads_locked_accounts }
network: { latency: 1ms, links: { B -> A: { latency: 200ms } } }
script:
  - { at: 0s, through: A, do: transfer 1 from x to y }
  - { at: 750ms, through: B, do: balance y }
  - { at: 753ms, through: C, do: balance x }
schedule:
  - choice: A Raft(shard0, Election)#1
    is: 540ms
  - choice: B Raft(shard1, Election)#1
    is: 500ms
run: { for: 1600ms, seeds: 0..1 }
expect: { violated: [strictly_serializable] }
