# leader_completeness does not hold under the flaw reply_with_log_length: C is leader of term 6, but
# its log (ending at term/index 2/1) lacks entries that B committed in term 4, up to index 1.
# Shrunk from seed 6 of scenarios/raft/without_noop.yaml with config.flaw=reply_with_log_length:
#   from 35 faults, 31 requests, 3 nodes, 5.64s, 920 events
#   to   2 faults, 1 request, 3 nodes, 9 decisions, 1.36s, 118 events
# It fails on every seed.
#   sim replay scenarios/raft/flaws/reply_with_log_length.yaml --seed 0
about: >-
  Reproduces a known bug: a follower acknowledges its whole log instead of only the part that is
  known to match the leader's. This violates the `leader_completeness` property.
protocol: raft
nodes: [A, B, C]
config: { flaw: reply_with_log_length, election_timeout: 150ms, noop: false }
network: { latency: 20ms }
clients: { count: 1 }
script:
  - { at: 500ms, by: c1, do: cas k4 1 2 }
faults:
  - partition: C | A,B
    at: 800ms
    until: 1s
  - partition: B | A,C
    at: 1200ms
schedule:
  - choice: C Election#1
    is: 100ms
  - message: A -> C Vote#1
    drop: true
  - choice: B Election#2
    is: 200ms
  - message: B -> C Vote#1
    drop: true
  - message: C -> A AppendEntries#1
    drop: true
  - message: c1 -> C request#1
    drop: true
  - choice: A Election#13
    is: 200ms
  - message: B -> A AppendEntries#2
    drop: true
  - message: c1 -> A request#3
    drop: true
run: { for: 1400ms, seeds: 0..1 }
expect: { violated: [leader_completeness] }
