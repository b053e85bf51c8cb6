# commit_monotone does not hold under the flaw truncate_always: A has committed entry 2, but its log
# ends at index 1.
# Shrunk from seed 1 of scenarios/raft/lossy.yaml with config.flaw=truncate_always:
#   from 0 faults, 4 requests, 5 nodes, 275ms, 126 events
#   to   0 faults, 2 requests, 2 nodes, 3 decisions, 212ms, 40 events
# It fails on every seed.
#   sim replay scenarios/raft/flaws/truncate_always.yaml --seed 0
about: >-
  Reproduces a known bug: a follower truncates its log on every append, so a delayed append removes
  newer entries. This violates the `commit_monotone` property.
protocol: raft
nodes: [A, B]
config: { flaw: truncate_always, election_timeout: 100ms }
network: { latency: 4ms }
disk: { fsync: 1ms }
script:
  - { at: 50ms, through: B, do: get k4 }
  - { at: 50ms, through: B, do: get k4 }
schedule:
  - choice: A Election#1
    is: 200ms
  - choice: B Election#1
    is: 160ms
  - message: B -> A AppendEntries#1
    delay: 40ms
run: { for: 220ms, seeds: 0..1 }
expect: { violated: [commit_monotone] }
