# first_seen_wins_ties does not hold under the flaw last_seen_wins_ties: A switched from the chain
# ending in block 843ed to the chain ending in block 49de6, although both had the same total work.
# Shrunk from seed 0 of scenarios/nakamoto/slow_network.yaml with config.flaw=last_seen_wins_ties:
#   from 0 faults, 5 requests, 5 nodes, 1,330s, 93 events
#   to   0 faults, 0 requests, 2 nodes, 2 decisions, 517s, 5 events
# It fails on every seed.
#   sim replay scenarios/nakamoto/flaws/last_seen_wins_ties.yaml --seed 0
about: >-
  Reproduces a known bug: when two chains have the same total work, a node prefers the one that
  arrived last. This violates the `first_seen_wins_ties` property.
protocol: nakamoto
nodes: [A, B]
config: { flaw: last_seen_wins_ties }
network: { latency: 10s }
schedule:
  - choice: A Found#1
    is: 512s
  - choice: B Found#1
    is: 507s
run: { for: 520s, seeds: 0..1 }
expect: { violated: [first_seen_wins_ties] }
