# acknowledged_is_committed does not hold under the flaw acknowledged_before_committed: A replied to
# c1#1, which is not committed.
# Shrunk from seed 0 of scenarios/raft/leader_crashes.yaml with
# config.flaw=acknowledged_before_committed:
#   from 6 faults, 3 requests, 3 nodes, 221ms, 85 events
#   to   0 faults, 1 request, 2 nodes, 1 decision, 120ms, 9 events
# It fails on every seed.
#   sim replay scenarios/raft/flaws/acknowledged_before_committed.yaml --seed 0
about: >-
  Reproduces a known bug: a leader replies as soon as it has stored an entry, before a majority has
  it. This violates the `acknowledged_is_committed` property.
protocol: raft
nodes: [A, B]
config: { flaw: acknowledged_before_committed, election_timeout: 100ms }
network: { latency: 1ms }
script:
  - { at: 120ms, through: A, do: get z }
schedule:
  - choice: B Election#1
    is: 200ms
run: { for: 130ms, seeds: 0..1 }
expect: { violated: [acknowledged_is_committed] }
