# no_double_spend_in_chain does not hold under the flaw reorg_duplicates_payments: coin 1 was spent
# twice on A's chain.
# Shrunk from seed 0 of scenarios/nakamoto/slow_network.yaml with
# config.flaw=reorg_duplicates_payments:
#   from 0 faults, 6 requests, 5 nodes, 3,860s, 186 events
#   to   0 faults, 1 request, 3 nodes, 7 decisions, 1,859s, 32 events
# It fails on every seed.
#   sim replay scenarios/nakamoto/flaws/reorg_duplicates_payments.yaml --seed 0
about: >-
  Reproduces a known bug: payments from abandoned blocks are mined again, even if the new chain
  already includes them. This violates the `no_double_spend_in_chain` property.
protocol: nakamoto
nodes: [A, B, C]
config: { flaw: reorg_duplicates_payments }
network: { latency: 300s }
script:
  - { at: 354s, through: A, do: pay C with coin 1 }
schedule:
  - choice: A Found#1
    is: 2502s
  - choice: A Found#3
    is: 195s
  - choice: B Found#1
    is: 1262s
  - choice: B Found#2
    is: 1440s
  - choice: C Found#1
    is: 1276s
  - choice: C Found#2
    is: 88s
  - choice: C Found#3
    is: 11209s
run: { for: 1900s, seeds: 0..1 }
expect: { violated: [no_double_spend_in_chain] }
