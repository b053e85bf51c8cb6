# commit_monotone does not hold under the flaw late_snapshot_installed: B went back from commit
# index 3 to 2.
# Shrunk from seed 37 of scenarios/raft/snapshot_to_a_laggard.yaml with
# config.flaw=late_snapshot_installed:
#   from 4 faults, 306 requests, 3 nodes, 5.11s, 3,770 events
#   to   0 faults, 2 requests, 3 nodes, 4 decisions, 160ms, 62 events
# It fails on every seed.
#   sim replay scenarios/raft/flaws/late_snapshot_installed.yaml --seed 0
about: >-
  Reproduces a known bug: an outdated snapshot is installed, and undoes later commits. This violates
  the `commit_monotone` property.
protocol: raft
nodes: [A, B, C]
config: { flaw: late_snapshot_installed, election_timeout: 100ms, snapshot_after: 1 }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: put y 1 }
  - { at: 0s, through: A, do: put y 1 }
schedule:
  - choice: C Election#1
    is: 200ms
  - message: A -> B AppendEntries#1
    delay: 50ms
  - message: B -> A Appended#1
    delay: 10ms
  - message: A -> B InstallSnapshot#1
    delay: 50ms
run: { for: 170ms, seeds: 0..1 }
expect: { violated: [commit_monotone] }
