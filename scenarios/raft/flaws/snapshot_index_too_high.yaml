# snapshot_matches_log does not hold under the flaw snapshot_index_too_high: A's snapshot up to
# term/index 1/2 covers more than the 1 committed entries.
# Shrunk from seed 0 of scenarios/raft/snapshot_to_a_laggard.yaml with
# config.flaw=snapshot_index_too_high:
#   from 4 faults, 26 requests, 3 nodes, 494ms, 436 events
#   to   0 faults, 1 request, 2 nodes, 2 decisions, 174ms, 10 events
# It fails on every seed.
#   sim replay scenarios/raft/flaws/snapshot_index_too_high.yaml --seed 0
about: >-
  Reproduces a known bug: a snapshot claims to cover the whole log, but contains only the applied
  entries. This violates the `snapshot_matches_log` property.
protocol: raft
nodes: [A, B]
config: { flaw: snapshot_index_too_high, election_timeout: 100ms, snapshot_after: 1 }
network: { latency: 1ms }
script:
  - { at: 174ms, through: A, do: get k4 }
schedule:
  - choice: A Election#1
    is: 170ms
  - choice: B Election#1
    is: 200ms
run: { for: 180ms, seeds: 0..1 }
expect: { violated: [snapshot_matches_log] }
