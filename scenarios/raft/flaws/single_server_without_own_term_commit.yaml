# leader_completeness does not hold under the flaw single_server_without_own_term_commit: A is
# leader of term 3, but its log (ending at term/index 3/3) lacks entries that B committed in term 2,
# up to index 3.
# Shrunk from seed 0 of scenarios/raft/concurrent_reconfigurations.yaml with
# config.flaw=single_server_without_own_term_commit:
#   from 3 faults, 44 requests, 5 nodes, 2.18s, 1,000 events
#   to   2 faults, 2 requests, 5 nodes, 506ms, 74 events
# It fails on every seed.
#   sim replay scenarios/raft/flaws/single_server_without_own_term_commit.yaml --seed 0
about: >-
  Reproduces a known bug: a leader changes the membership before committing an entry in its own term
  (a bug in the Raft dissertation, corrected in 2015). This violates the `leader_completeness`
  property.
protocol: raft
nodes:
  - name: A
    config: { election_timeout: 100ms }
  - name: B
    config: { election_timeout: 250ms }
  - C
  - D
  - name: E
    config: { membership: learner }
config: { flaw: single_server_without_own_term_commit, election_timeout: 400ms }
network: { latency: 1ms, links: { B -> D: { latency: 40ms } } }
script:
  - { at: 150ms, through: A, do: add E }
  - { at: 400ms, through: B, do: remove A }
faults:
  - partition: A,E | B,C,D
    at: 150ms
    until: 400ms
  - partition: A,D,E | B,C
    at: 400ms
run: { for: 510ms, seeds: 0..1 }
expect: { violated: [leader_completeness] }
