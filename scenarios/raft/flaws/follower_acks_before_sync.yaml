# leader_completeness does not hold under the flaw follower_acks_before_sync: C is leader of term 2,
# but its log (ending at term/index 2/1) lacks entries that B committed in term 1, up to index 1.
# Shrunk from seed 1 of scenarios/raft/slow_disk.yaml with config.flaw=follower_acks_before_sync:
#   from 69 faults, 222 requests, 3 nodes, 11.1s, 3,865 events
#   to   3 faults, 0 requests, 3 nodes, 1 decision, 494ms, 47 events
# It fails on every seed.
#   sim replay scenarios/raft/flaws/follower_acks_before_sync.yaml --seed 0
about: >-
  Reproduces a known bug: a follower acknowledges entries before they are on its disk. This violates
  the `leader_completeness` property.
protocol: raft
nodes: [A, B, C]
config: { flaw: follower_acks_before_sync, election_timeout: 150ms }
network: { latency: 1ms }
disk: { fsync: 30ms }
faults:
  - crash: A
    at: 250ms
    until: 251ms
  - crash: C
    at: 251ms
    until: 252ms
  - partition: C | B,A
    at: 251ms
    until: 400ms
schedule:
  - choice: A Election#1
    is: 200ms
run: { for: 500ms, seeds: 0..1 }
expect: { violated: [leader_completeness] }
