# mines_on_heaviest_chain does not hold under the flaw prefers_length_to_work: A mined on a chain
# with total work 1813, although it had received a chain with total work 7090.
# Shrunk from seed 2 of scenarios/nakamoto/partition.yaml with config.flaw=prefers_length_to_work:
#   from 1 fault, 92 requests, 4 nodes, 94,054s, 3,521 events
#   to   1 fault, 0 requests, 2 nodes, 9 decisions, 32,433s, 26 events
# It fails on every seed.
#   sim replay scenarios/nakamoto/flaws/prefers_length_to_work.yaml --seed 0
about: >-
  Reproduces a known bug: a node prefers the longest chain to the chain with the most total work.
  This violates the `mines_on_heaviest_chain` property.
protocol: nakamoto
nodes: [A, B]
config: { flaw: prefers_length_to_work, retarget: 1 }
network: { latency: 100ms }
faults:
  - partition: A | B
    at: 0s
    until: 32400s
schedule:
  - choice: A Found#1
    is: 6000s
  - choice: A Found#2
    is: 6000s
  - choice: A Found#3
    is: 6000s
  - choice: A Found#4
    is: 6000s
  - choice: A Found#5
    is: 6000s
  - choice: B Found#1
    is: 284s
  - choice: B Found#2
    is: 398s
  - choice: B Found#3
    is: 28158s
  - choice: B Found#4
    is: 3593s
run: { for: 33000s, seeds: 0..1 }
expect: { violated: [mines_on_heaviest_chain] }
