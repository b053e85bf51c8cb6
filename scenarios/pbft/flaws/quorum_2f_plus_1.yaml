# agreement does not hold under the flaw quorum_2f_plus_1: at sequence number 1, C executed batch
# 189b, but D executed batch b79f.
# Shrunk from seed 0 of scenarios/pbft/six_nodes.yaml with config.flaw=quorum_2f_plus_1:
#   from 1 fault, 14 requests, 6 nodes, 1.22s, 929 events
#   to   1 fault, 2 requests, 6 nodes, 655ms, 163 events
# It fails on every seed.
#   sim replay scenarios/pbft/flaws/quorum_2f_plus_1.yaml --seed 0
about: >-
  Reproduces a known bug: the quorum is 2f + 1 even with more than 3f + 1 nodes, so each half of a
  six-node cluster can commit on its own. This violates the `agreement` property.
protocol: pbft
nodes: [A, B, C, D, E, F]
config: { flaw: quorum_2f_plus_1 }
network: { latency: 1ms }
clients: { count: 4 }
script:
  - { at: 0s, through: A, do: get z }
  - { at: 0s, by: c3, do: get z }
faults:
  - partition: A,C,E,c1,c2 | B,D,F,c3,c4
    at: 0s
run: { for: 660ms, seeds: 0..1 }
expect: { violated: [agreement] }
