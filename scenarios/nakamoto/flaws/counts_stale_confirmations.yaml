# ships_when_confirmed does not hold under the flaw counts_stale_confirmations: B shipped goods
# before the payment of coin 2 to B had enough confirmations (it had 1).
# Shrunk from seed 81 of scenarios/nakamoto/slow_network.yaml with
# config.flaw=counts_stale_confirmations:
#   from 0 faults, 5 requests, 5 nodes, 1,708s, 160 events
#   to   0 faults, 1 request, 4 nodes, 7 decisions, 1,589s, 26 events
# It fails on every seed.
#   sim replay scenarios/nakamoto/flaws/counts_stale_confirmations.yaml --seed 0
about: >-
  Reproduces a known bug: confirmations are counted even if the payment's block is on an abandoned
  chain. This violates the `ships_when_confirmed` property.
protocol: nakamoto
nodes: [A, B, C, D]
config: { flaw: counts_stale_confirmations, confirmations: 2 }
network: { latency: 300s }
clients: { count: 5, retry: 1h }
script:
  - { at: 585s, by: c4, do: pay B with coin 2 }
schedule:
  - choice: A Found#1
    is: 1023s
  - choice: A Found#2
    is: 266s
  - choice: B Found#1
    is: 6130s
  - choice: B Found#2
    is: 12256s
  - choice: C Found#1
    is: 7447s
  - choice: D Found#1
    is: 1015s
  - choice: D Found#2
    is: 13198s
run: { for: 1600s, seeds: 0..1 }
expect: { violated: [ships_when_confirmed] }
