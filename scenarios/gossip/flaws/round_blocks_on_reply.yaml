# replicas_converge does not hold under the flaw round_blocks_on_reply: not satisfied within 2s of
# the last fault: the values agree on only 1 of 2 nodes, and differ on B.
# Shrunk from seed 0 of scenarios/gossip/one_down.yaml with config.flaw=round_blocks_on_reply:
#   from 2 faults, 2 requests, 3 nodes, 6.00s, 100 events
#   to   2 faults, 1 request, 3 nodes, 2 decisions, 2.10s, 13 events
# It fails on every seed.
#   sim replay scenarios/gossip/flaws/round_blocks_on_reply.yaml --seed 0
about: >-
  Reproduces a known bug: each round waits for a reply to the previous one, so a crashed node blocks
  every node that contacts it. This violates the `replicas_converge` property.
protocol: gossip
nodes: [A, B, C]
config: { flaw: round_blocks_on_reply, fanout: 1 }
network: { latency: 1ms }
script:
  - { at: 1ms, through: A, do: put x 1 }
faults:
  - crash: C
    at: 0s
  - pause: B
    at: 0s
    until: 1ms
schedule:
  - choice: A#1
    is: 1
  - choice: B#1
    is: 1
run: { for: 2100ms, seeds: 0..1 }
expect: { eventually: { replicas_converge: 2s }, violated: [replicas_converge] }
