# no_invented_incarnations does not hold under the flaw increments_peer_incarnation: A reported B as
# `Alive 1`, but that member had only reached incarnation 0.
# Shrunk (stopped early) from seed 0 of scenarios/swim/lossy.yaml with
# config.flaw=increments_peer_incarnation:
#   from 1 fault, 0 requests, 10 nodes, 8.65s, 3,002 events
#   to   0 faults, 0 requests, 3 nodes, 7 decisions, 451ms, 29 events
# It fails on every seed.
#   sim replay scenarios/swim/flaws/increments_peer_incarnation.yaml --seed 0
about: >-
  Reproduces a known bug: a member increments the incarnation number of a peer that replies to it,
  although only the peer itself may do so. This violates the `no_invented_incarnations` property.
protocol: swim
nodes: [A, B, C]
config: { flaw: increments_peer_incarnation }
network: { latency: 1ms }
schedule:
  - choice: A#1
    is: 0
  - choice: C#1
    is: 0
  - message: A -> B Ping#1
    drop: true
  - message: A -> C Ping#1
    drop: true
  - message: B -> A Ping#1
    drop: true
  - message: B -> C Ping#2
    drop: true
  - message: C -> B Ping#1
    drop: true
run: { for: 460ms, seeds: 0..1 }
expect: { violated: [no_invented_incarnations] }
