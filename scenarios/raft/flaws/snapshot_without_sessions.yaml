# snapshot_matches_log does not hold under the flaw snapshot_without_sessions: A's snapshot up to
# term/index 1/2 does not match the client sessions produced by its entries.
# Shrunk from seed 0 of scenarios/raft/snapshot_to_a_laggard.yaml with
# config.flaw=snapshot_without_sessions:
#   from 4 faults, 26 requests, 3 nodes, 494ms, 436 events
#   to   0 faults, 1 request, 1 node, 100ms, 6 events
# It fails on every seed.
#   sim replay scenarios/raft/flaws/snapshot_without_sessions.yaml --seed 0
about: >-
  Reproduces a known bug: snapshots omit the client sessions, so a retried request is applied twice.
  This violates the `snapshot_matches_log` property.
protocol: raft
nodes: [A]
config: { flaw: snapshot_without_sessions, election_timeout: 100ms, snapshot_after: 1 }
network: { latency: 1ms }
script:
  - { at: 100ms, through: A, do: delete k4 }
run: { for: 110ms, seeds: 0..1 }
expect: { violated: [snapshot_matches_log] }
