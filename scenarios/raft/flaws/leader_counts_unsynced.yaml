# leader_completeness does not hold under the flaw leader_counts_unsynced: A is leader of term 2,
# but its log (ending at term/index 2/2) lacks entries that A committed in term 1, up to index 2.
# Shrunk from seed 4 of scenarios/raft/slow_disk.yaml with config.flaw=leader_counts_unsynced:
#   from 80 faults, 100 requests, 3 nodes, 4.15s, 1,614 events
#   to   1 fault, 1 request, 1 node, 302ms, 11 events
# It fails on every seed.
#   sim replay scenarios/raft/flaws/leader_counts_unsynced.yaml --seed 0
about: >-
  Reproduces a known bug: a leader counts itself towards a majority before it has synced the entry
  to disk. This violates the `leader_completeness` property.
protocol: raft
nodes: [A]
config: { flaw: leader_counts_unsynced, election_timeout: 100ms, disk: parallel }
network: { latency: 1ms }
disk: { fsync: 50ms }
script:
  - { at: 100ms, through: A, do: put k4 1 }
faults:
  - crash: A
    at: 151ms
    until: 152ms
run: { for: 310ms, seeds: 0..1 }
expect: { violated: [leader_completeness] }
