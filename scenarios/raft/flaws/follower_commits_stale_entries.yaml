# state_machine_safety does not hold under the flaw follower_commits_stale_entries: B and another
# node committed different logs up to entry 2.
# Shrunk from seed 0 of scenarios/raft/deposed_leader_rejoins.yaml with
# config.flaw=follower_commits_stale_entries:
#   from 1 fault, 25 requests, 3 nodes, 804ms, 488 events
#   to   1 fault, 1 request, 3 nodes, 2 decisions, 340ms, 36 events
# It fails on every seed.
#   sim replay scenarios/raft/flaws/follower_commits_stale_entries.yaml --seed 0
about: >-
  Reproduces a known bug: a follower commits entries beyond the last one that the leader sent,
  although they may be left over from an earlier leader. This violates the `state_machine_safety`
  property.
protocol: raft
nodes: [A, B, C]
config: { election_timeout: 200ms, max_batch: 1, resend: uncommitted, flaw: follower_commits_stale_entries }
network: { latency: 5ms }
script:
  - { at: 210ms, through: A, do: cas x 1 2 }
faults:
  - partition: B | A,C
    at: 220ms
    until: 300ms
schedule:
  - choice: B Election#1
    is: 160ms
  - choice: A Election#3
    is: 100ms
run: { for: 350ms, seeds: 0..1 }
expect: { violated: [state_machine_safety] }
