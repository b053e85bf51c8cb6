# acknowledged_is_committed does not hold under the flaw volatile_votes_and_early_replies: B replied
# to c1#1, which is not committed.
# Shrunk from seed 0 of scenarios/raft/leader_crashes.yaml with
# config.flaw=volatile_votes_and_early_replies:
#   from 6 faults, 3 requests, 3 nodes, 180ms, 63 events
#   to   0 faults, 1 request, 2 nodes, 1 decision, 121ms, 12 events
# It fails on every seed.
#   sim replay scenarios/raft/flaws/volatile_votes_and_early_replies.yaml --seed 0
about: >-
  Reproduces a known bug: votes are not durable, stale votes are counted, and replies are sent too
  early. This violates the `acknowledged_is_committed` property.
protocol: raft
nodes: [A, B]
config: { flaw: volatile_votes_and_early_replies, election_timeout: 100ms }
network: { latency: 1ms }
script:
  - { at: 100ms, through: A, do: cas y 1 2 }
schedule:
  - choice: A Election#1
    is: 200ms
run: { for: 130ms, seeds: 0..1 }
expect: { violated: [acknowledged_is_committed] }
